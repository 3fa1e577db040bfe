using Mesh.Configuration;
using Mesh.Services;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class JobWorkerTests(ITestOutputHelper output) : JobClusterTest(output)
{
    private KeyedHost FirstHost => Cluster.Nodes[0].Runtime.Services.Keyed.Single(host => host.Definition.Name == Service);

    [Theory]
    [InlineData(false, MessageOrder.Relaxed)]
    [InlineData(false, MessageOrder.Strict)]
    [InlineData(true, MessageOrder.Relaxed)]
    public async Task Messages_ToTheKeyOfARunningJob_WaitOnlyForAStatefulJob(bool isStateful, MessageOrder order)
    {
        await StartReportsAsync(isStateful, reports => reports.MessageOrder = order);
        var id = await EnqueueAsync("hold");

        await SendAsync(messages => messages.To<IReports>(id).Send(reports => reports.Run("first")));
        await SendAsync(messages => messages.To<IReports>(id).Send(reports => reports.Run("second")));
        await PassAsync(Minute);
        Assert.Equal(isStateful ? ["hold"] : ["hold", "first", "second"], Work.Started);
        await ReleaseAsync();

        Assert.Equal(["hold", "first", "second"], Work.Started);
        Assert.Equal(Minute, (await Cluster.Background.FindJobAsync(Service, id))?.Duration); // no message has replaced the record
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Join_LongJobsRun_EachJobSucceedsOnce(bool isStateful)
    {
        string[] ids = [.. Enumerable.Range(0, 24).Select(number => $"{number}")];
        await StartReportsAsync(isStateful, reports => reports.BackgroundLimit = ids.Length);
        await SendAsync(messages => Array.ForEach(ids, id => messages.Job<IReports>(id).Enqueue(reports => reports.Run("hold"))));
        await WaitForStartsAsync(ids.Length);

        // The new node gets the key of a stateful job only when that job has ended.
        var joining = Cluster.StartNode();
        await (isStateful ? WaitUntilAsync(() => FirstHost.HangWatch.ListBusy().Any(key => key.IsClosed)) : joining);
        Clock.Advance(Minute); // longer than a lease, and than the handover of a message
        Gate.SetResult();
        var joined = await joining;
        await Cluster.WaitUntilIdleAsync();

        Assert.Contains(ids, id => Cluster.OwnerOf<IReports>(id) == joined);
        Assert.Equal(ids.Length, Work.Started.Count);
        await Assert.AllAsync(ids, id => AssertJobAsync(id, MeshJobState.Succeeded, attempts: 1));
    }

    [Fact]
    public async Task Join_ServiceInterruptsMovedJobs_TheirKeysMoveBeforeTheJobsEnd()
    {
        string[] ids = [.. Enumerable.Range(0, 24).Select(number => $"{number}")];
        await StartReportsAsync(isStateful: true, reports => reports.BackgroundLimit = ids.Length, hocon: "mesh.service-defaults.moved-jobs = interrupt");
        await SendAsync(messages => Array.ForEach(ids, id => messages.Job<IReports>(id).Enqueue(reports => reports.Run("hold"))));
        await WaitForStartsAsync(ids.Length);

        var joining = Cluster.StartNode();
        await WaitUntilAsync(() => FirstHost.HangWatch.ListBusy().Any(key => key.IsClosed));
        Clock.Advance(Minute);
        var joined = await joining;
        await ReleaseAsync();

        Assert.Equal(ids.Length + ids.Count(id => Cluster.OwnerOf<IReports>(id) == joined), Work.Started.Count);
        await Assert.AllAsync(ids, id => AssertJobAsync(id, MeshJobState.Succeeded, attempts: 1));
    }

    [Fact]
    public async Task StopNode_JobOutlastsTheDrain_RunsElsewhereWithoutUsingAnAttempt()
    {
        await StartReportsAsync(settings: reports => reports.MessageAttempts = 1);
        var id = await EnqueueAsync("hold");
        await Cluster.StartNode();

        await Cluster.StopNode("node1");
        await WaitForStartsAsync(2); // the clock stands still, so the lease cannot expire
        await ReleaseAsync();

        await AssertJobAsync(id, MeshJobState.Succeeded, attempts: 1);
    }

    [Fact]
    public async Task Jobs_OwnerOfTheirKeysIsBusy_FillTheSlotsOfAllNodes()
    {
        await StartReportsAsync(settings: reports => reports.BackgroundLimit = 2, nodes: 2);
        var ids = Enumerable.Range(0, 1_000).Select(number => $"{number}").Where(id => Cluster.OwnerOf<IReports>(id).Name == "node1")
            .Take(7).ToList();

        await SendAsync(messages => ids.ForEach(id => messages.Job<IReports>(id).Enqueue(reports => reports.Run("hold"))));

        Assert.Equal(4, Work.Started.Count);
        Assert.Equal(4, Cluster.Database.Tables.AllMail.Count(row => row.Message.LeaseUntil is not null)); // no node leases more jobs than it runs
        await ReleaseAsync();
        Assert.Equal(7, Work.Started.Count);
    }

    [Fact]
    public async Task JobsAndMessages_WaitForOneSlot_TakeTurns()
    {
        await StartReportsAsync(settings: reports => reports.BackgroundLimit = 1);
        await EnqueueAsync("hold");
        await SendAsync(messages =>
        {
            for (var number = 0; number < 20; number++)
            {
                messages.Enqueue<IReports>(reports => reports.Run("job"));
                messages.To<IReports>($"{number}").Send(reports => reports.Run("message"));
            }
        });

        await ReleaseAsync();

        Assert.Equal(41, Work.Started.Count);
        Assert.InRange(Work.Started.Skip(1).Take(20).Count(name => name == "job"), 5, 15);
    }

    [Fact]
    public async Task Job_IgnoresItsTimeout_FreesItsSlotAndKeepsItsIdUntilItReturns()
    {
        await StartReportsAsync(
            settings: reports => (reports.BackgroundLimit, reports.MessageAttempts, reports.BackgroundTimeout) = (1, 1, Minute));
        Work.Run = (job, _) => job == "hang" ? Gate.Task : Task.CompletedTask;
        var (hung, next) = (await EnqueueAsync("hang"), await EnqueueAsync("next"));

        Clock.Advance(3 * Minute);
        await Cluster.WaitUntilIdleAsync();
        await AssertJobAsync(next, MeshJobState.Succeeded);
        await PassAsync(10 * Minute);
        await AssertJobAsync(hung, MeshJobState.Running);
        await ReleaseAsync();
        await AdvanceUntilAsync(
            TimeSpan.FromSeconds(1), () => Cluster.Database.Tables.AllMail.Single().Message.State == Storage.WorkState.Failed);

        Assert.True(IsLogged("Method abandoned"));
        await AssertJobAsync(hung, MeshJobState.Failed, attempts: 1);
        Assert.Equal(["hang", "next"], Work.Started);
        await WaitUntilAsync(() => FirstHost.Background.Count.Running == 0 && FirstHost.Pending == 0);
    }
}
