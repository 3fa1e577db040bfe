using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Jobs after a crash or a graceful stop, and jobs whose key has more than one row.</summary>
public sealed class JobRecoveryTests(ITestOutputHelper output) : JobClusterTest(output)
{
    private static TimeSpan Second => TimeSpan.FromSeconds(1);

    [Fact]
    public async Task Crash_MoreLongJobsThanTheFirstWindow_AllRunAgainBeforeOneEnds()
    {
        await StartReportsAsync();
        await SendAsync(messages => Enumerable.Range(0, 16).ToList().ForEach(_ => messages.Enqueue<IReports>(reports => reports.Run("hold"))));
        await WaitForStartsAsync(16);
        await Cluster.StartNode();

        await Cluster.KillNode("node1");
        await WaitForStartsAsync(16 + 8);
        await AdvanceUntilAsync(Second, () => Work.Started.Count == 32);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Stop_JobIgnoresItsTokenThreeTimes_StaysInItsFirstAttempt(bool isStateful)
    {
        await StartReportsAsync(isStateful, hocon: "mesh.drain.timeout = 100ms");
        Work.Run = (_, _) => Work.Started.Count <= 3 ? new TaskCompletionSource().Task : Task.CompletedTask;
        var id = await EnqueueAsync("job");

        for (var stop = 1; stop <= 3; stop++)
        {
            await WaitForStartsAsync(stop);
            await Cluster.StopNode("node1");
            await Cluster.StartNode("node1");
            await PassAsync(Minute);
        }

        await Cluster.WaitUntilIdleAsync();
        await AssertJobAsync(id, MeshJobState.Succeeded, attempts: 1);
        Assert.False(IsLogged("Crash suspects found"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ReplacedOrDuplicateJob_OwnerHasNoFreeWorker_RunsOnTheIdleNode(bool isReplaced)
    {
        await StartWithBusyNodeAsync();
        var id = FindIdOf("node1");

        await SendAsync(messages =>
        {
            var job = messages.Job<IReports>(id);
            job.Enqueue(reports => reports.Run("first"));
            if (isReplaced)
            {
                job.Cancel();
            }

            job.Enqueue(reports => reports.Run("second"));
        });
        await AdvanceUntilAsync(Second, () => Work.Started.Count == 2);
        await ReleaseAsync();

        Assert.Equal(["hold", "second"], Work.Started);
    }

    [Fact]
    public async Task CrashedJob_OwnerHasNoFreeWorker_RunsOnOtherNodesAndKeepsItsCountOfCrashes()
    {
        await StartWithBusyNodeAsync();
        var id = FindIdOf("node1");
        await EnqueueWithIdAsync(id, "hold again");
        await AdvanceUntilAsync(Second, () => Work.Started.Count == 2);

        await Cluster.KillNode("node2");
        await Cluster.StartNode("node2");
        await AdvanceUntilAsync(Second, () => Work.Started.Count == 3);
        await Cluster.KillNode("node2");
        await ReleaseAsync();

        Assert.True(IsLogged("runs alone", id));
        await AssertJobAsync(id, MeshJobState.Succeeded, attempts: 3);
    }

    private async Task StartWithBusyNodeAsync()
    {
        await StartReportsAsync(settings: reports => reports.BackgroundLimit = 1);
        await EnqueueAsync("hold");
        await WaitForStartsAsync(1);
        await Cluster.StartNode();
    }

    private string FindIdOf(string node) =>
        Enumerable.Range(0, 1_000).Select(number => $"id/{number}").First(id => Cluster.OwnerOf<IReports>(id).Name == node);
}
