using Mesh.TestKit.Tests.Background.JobModel;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Jobs that have a method or an argument which some nodes do not know.</summary>
public sealed class JobVersionTests(ITestOutputHelper output) : ClusterTest(output)
{
    private bool _startsOldVersion = true;

    [MeshService("purge")]
    public interface IOldPurge
    {
        Task Run(OldOptions options);
    }

    [MeshService("purge")]
    public interface IPurge
    {
        Task Run(NewOptions options);
    }

    [MeshService("resize")]
    public interface IOldResize
    {
        Task Run(int size);
    }

    [MeshService("resize")]
    public interface IResize
    {
        Task Run(long size);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task NewJobs_OldNodeTakesThemFirst_RunOnTheNewNodeWithoutAPause(bool hasNewMethod)
    {
        await using var cluster = await StartAsync(AddService);
        _startsOldVersion = false;
        await cluster.StartNode();
        var refusal = hasNewMethod ? "has no method" : "has no parameter for the argument 'option'";

        // The new node holds its jobs, and has fewer workers than there are jobs. The old node must therefore take some.
        var mayEnd = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Work.Run = (_, _) => mayEnd.Task;
        await cluster.SendAsync(messages =>
        {
            for (var label = 0; label < 200; label++)
            {
                _ = hasNewMethod ? messages.Enqueue<IModelJobs>(jobs => jobs.RunAdded(1)) : messages.Enqueue<IModelJobs>(jobs => jobs.Run(1, "option"));
            }
        });
        await WaitUntilAsync(() => IsLogged(refusal));
        mayEnd.SetResult();
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(Enumerable.Repeat("new", 200), Work.Started);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task NewJob_NoNodeKnowsItsArgument_WaitsAndUsesNoAttempt(int nodes)
    {
        await using var cluster = await StartAsync(AddService, nodes: nodes);
        var id = "";

        await cluster.SendAsync(messages => id = messages.Enqueue<IModelJobs>(jobs => jobs.Run(1, "option")));
        await cluster.WaitUntilIdleAsync();

        Assert.Empty(Work.Started);
        Assert.True(await cluster.Background.FindJobAsync("model", id) is { State: MeshJobState.Retrying, Attempts: 0 });
    }

    [Fact]
    public async Task NewJob_UnknownArgumentIsNull_RunsOnTheOldNode()
    {
        await using var cluster = await StartAsync(AddService);

        await cluster.SendAsync(messages => messages.Enqueue<IModelJobs>(jobs => jobs.Run(1, null)));
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["old"], Work.Started);
        Assert.False(IsLogged("Unknown member ignored"));
    }

    [Fact]
    public async Task NewJob_ArgumentHasAnUnknownMember_RunsWithAWarning()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IOldPurge, OldPurge>());

        await cluster.SendAsync(messages => messages.Enqueue<IPurge>(purge => purge.Run(new(Days: 3, DryRun: true))));
        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["old"], Work.Started);
        Assert.True(IsLogged("Unknown member ignored", "options.dryRun"));
    }

    [Theory]
    [InlineData(true, MeshJobState.Succeeded)]
    [InlineData(false, MeshJobState.Failed)]
    public async Task NewJobs_OldNodesCannotReadAValue_FailOnlyIfNoNodeCan(bool hasNewNode, MeshJobState expected)
    {
        await using var cluster = await StartAsync(
            mesh => _ = _startsOldVersion ? mesh.AddService<IOldResize, OldResize>() : mesh.AddService<IResize, NewResize>(),
            "mesh.service-defaults.message-attempts = 1");
        _startsOldVersion = !hasNewNode;
        await cluster.StartNode();
        string[] ids = [];

        await cluster.SendAsync(
            messages => ids = [.. Enumerable.Range(0, 50).Select(_ => messages.Enqueue<IResize>(resize => resize.Run(long.MaxValue)))]);
        await cluster.WaitUntilIdleAsync();

        await Assert.AllAsync(ids, async id => Assert.Equal(expected, (await cluster.Background.FindJobAsync("resize", id))?.State));
    }

    private void AddService(MeshBuilder mesh) =>
        _ = _startsOldVersion ? mesh.AddService<IOldModelJobs, OldJobs>() : mesh.AddService<IModelJobs, NewJobs>();

    public sealed record OldOptions(int Days);

    public sealed record NewOptions(int Days, bool DryRun);

    private sealed class OldResize : IOldResize
    {
        public Task Run(int size) => Task.CompletedTask;
    }

    private sealed class NewResize : IResize
    {
        public Task Run(long size) => Task.CompletedTask;
    }

    private sealed class OldPurge(JobWork work) : IOldPurge
    {
        public Task Run(OldOptions options)
        {
            work.Started.Enqueue("old");
            return Task.CompletedTask;
        }
    }

    private sealed class OldJobs(JobWork work) : IOldModelJobs
    {
        public Task Run(int label)
        {
            work.Started.Enqueue("old");
            return Task.CompletedTask;
        }
    }

    private sealed class NewJobs(JobWork work) : IModelJobs
    {
        public Task Run(int label, string? option) => RunAdded(label);

        public Task RunAdded(int label)
        {
            work.Started.Enqueue("new");
            return work.Run("new", CancellationToken.None);
        }
    }
}
