using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class JobEndTests(ITestOutputHelper output) : JobClusterTest(output)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Record_DelayedJobSucceeds_HasItsTimesForADay(bool isStateful)
    {
        await StartReportsAsync(isStateful);
        var id = await EnqueueAsync("hold", Hour);
        Assert.Equal(Clock.Start + Hour, Assert.Single(Cluster.Database.Tables.AllMail).Message.Due);
        Assert.Null(Cluster.Database.Tables.Read(new(Service, id))); // no claim and no reminder
        await Cluster.AdvanceAsync(Hour);
        await PassAsync(Minute);
        await ReleaseAsync();

        var job = await FindAfterAsync(id, (24 * Hour) - Minute);

        Assert.NotNull(job);
        Assert.Equal((MeshJobState.Succeeded, 1), (job.State, job.Attempts));
        Assert.Equal(Clock.Start, job.EnqueuedAt);
        Assert.Equal(Clock.Start + Hour, job.StartedAt);
        Assert.Equal(Minute, job.Duration);
        Assert.Null(job.Arguments);
        Assert.Null(await FindAfterAsync(id, Minute));
    }

    [Fact]
    public async Task Record_RunOfASchedule_IsKeptFor35Days()
    {
        await StartReportsAsync(configure: mesh => mesh.AddSchedule<IReports>("monthly", "0 3 1 * *", "UTC", reports => reports.Run("run")));

        var id = await Cluster.TriggerAsync("monthly");
        await Cluster.Settle();

        var record = Cluster.Database.Tables.JobRecords[new(Service, id)];
        Assert.Equal(("succeeded", Clock.Start.AddDays(35)), (record.State, record.Expires));
    }

    [Fact]
    public async Task Record_FailureHandlerRemovesTheJob_IsDiscarded()
    {
        await StartReportsAsync();
        var id = await EnqueueAsync("fail and discard");

        await PassAsync(Minute);

        await AssertJobAsync(id, MeshJobState.Discarded, attempts: 2);
    }

    private async Task<MeshJob?> FindAfterAsync(string id, TimeSpan time)
    {
        await PassAsync(time);
        await Cluster.Database.Jobs.RemoveExpiredAsync(Clock.GetUtcNow()); // the store's own timer runs in real time
        return await Cluster.Background.FindJobAsync(Service, id);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Record_OperatorRetriesTheJobTwice_CountsAllAttemptsAfterTheEnd(bool isStateful)
    {
        await StartReportsAsync(isStateful);
        var failed = new BackgroundFilter { Name = Service, State = BackgroundState.Failed };
        var id = await EnqueueAsync("fail");
        await PassAsync(Minute);
        await Cluster.Background.ChangeAsync(BackgroundAction.Retry, failed);
        await Cluster.WaitUntilIdleAsync();
        await AssertJobAsync(id, MeshJobState.Retrying, attempts: 1);
        await PassAsync(Minute);
        await AssertJobAsync(id, MeshJobState.Failed, attempts: 2);

        Work.Run = (_, _) => Task.CompletedTask;
        await Cluster.Background.ChangeAsync(BackgroundAction.Retry, failed);
        await Cluster.WaitUntilIdleAsync();

        await AssertJobAsync(id, MeshJobState.Succeeded, attempts: 5);
        Assert.Equal(5, Work.Started.Count);
    }
}
