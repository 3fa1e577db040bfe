using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Jobs with <see cref="MessageOptionsAttribute.UniqueOnlyWhileWaiting"/>. They have two attempts.</summary>
public sealed class WaitingJobIdTests(ITestOutputHelper output) : ClusterTest(output), IAsyncLifetime
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private MeshTestCluster _cluster = null!;

    [MeshService("search")]
    public interface ISearch
    {
        Task Sync(string name);

        Task Rebuild(string name);
    }

    public Task InitializeAsync()
    {
        Work.Run = (name, _) => name switch
        {
            "hold" => _release.Task,
            "fail" => throw new IOException("The index is down."),
            _ => Task.CompletedTask,
        };
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _release.TrySetResult();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_WhileTheJobRuns_RunsOneJobAfterIt(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await EnqueueAsync("hold");
        await WaitUntilAsync(() => !Work.Started.IsEmpty);

        await EnqueueAsync("first", "second", "third");
        Assert.Equal(["hold"], Work.Started);
        _release.SetResult();
        await _cluster.WaitUntilIdleAsync();

        Assert.Equal(["hold", "first"], Work.Started);
        Assert.Empty(_cluster.Database.Tables.AllMail);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_JobIsScheduledOrRetrying_IsDropped(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await _cluster.SendAsync(messages => messages.Job<ISearch>("tea").EnqueueAfter(Hour, search => search.Sync("scheduled")));
        await EnqueueAsync("dropped");
        await _cluster.AdvanceAsync(Hour);

        await EnqueueAsync("fail");
        await EnqueueAsync("dropped");
        await _cluster.AdvanceAsync(Hour);

        Assert.Equal(["scheduled", "fail", "fail"], Work.Started);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_JobHasFailed_ReplacesItAndWarns(bool isStateful)
    {
        await StartSearchAsync(isStateful);
        await EnqueueAsync("fail");
        await _cluster.AdvanceAsync(Hour);

        await EnqueueAsync("first", "second");
        await _cluster.WaitUntilIdleAsync();

        Assert.Equal(["fail", "fail", "first"], Work.Started);
        Assert.Equal(MeshJobState.Succeeded, (await _cluster.FindJobAsync<ISearch>("tea"))?.State);
        Assert.Empty(_cluster.Database.Tables.AllMail);
        Assert.True(IsLogged("Failed job replaced", "The index is down."));
    }

    [Fact]
    public async Task Enqueue_FailedJobLacksTheOption_IsDropped()
    {
        await StartSearchAsync(isStateful: false);
        await _cluster.SendAsync(messages => messages.Job<ISearch>("tea").Enqueue(search => search.Rebuild("fail")));
        await _cluster.AdvanceAsync(Hour);

        await EnqueueAsync("dropped");

        Assert.Equal(["fail", "fail"], Work.Started);
        Assert.Equal(MeshJobState.Failed, (await _cluster.FindJobAsync<ISearch>("tea"))?.State);
    }

    [Fact]
    public async Task Startup_AttributeHasOnlyThisOption_DoesNotWarn()
    {
        await StartSearchAsync(isStateful: false);

        Assert.False(IsLogged("has no effect"));
    }

    private async Task StartSearchAsync(bool isStateful) => _cluster = await StartAsync(
        mesh => _ = isStateful ? mesh.AddService<ISearch, StatefulSearch>() : mesh.AddService<ISearch, Search>(),
        "mesh.service-defaults.message-attempts = 2");

    private async Task EnqueueAsync(params string[] names)
    {
        await _cluster.SendAsync(messages => Array.ForEach(names, name => messages.Job<ISearch>("tea").Enqueue(search => search.Sync(name))));
        await _cluster.Settle();
    }

    private class Search(JobWork work) : ISearch
    {
        [MessageOptions(UniqueOnlyWhileWaiting = true)]
        public Task Sync(string name) => Rebuild(name);

        public virtual Task Rebuild(string name)
        {
            work.Started.Enqueue(name);
            return work.Run(name, default);
        }
    }

    private sealed class StatefulSearch(JobWork work, IState<FinishedJobs> state) : Search(work)
    {
        public override async Task Rebuild(string name)
        {
            await base.Rebuild(name);
            state.Value = new() { Names = state.Value.Names.Add(name) };
        }
    }
}
