using Mesh.Contracts;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests.Cron;

public sealed class RecentRunTests(ITestOutputHelper output) : ScheduleTest(output)
{
    [Fact]
    public async Task RecentRuns_AfterSixJobs_AreTheLastFiveWithTheirOutcomes()
    {
        await StartAsync(Sweep(Hourly), hocon: "mesh.services.chores.message-attempts = 1");
        await AdvanceAsync(1, times: 5);
        IsBroken = true;
        await AdvanceAsync(1);

        var schedule = await GetScheduleAsync();

        Assert.Equal(
            "6 Failed, 5 Succeeded, 4 Succeeded, 3 Succeeded, 2 Succeeded",
            string.Join(", ", schedule.RecentRuns.Select(run => $"{run.DueTime.Hour} {run.State}")));
        Assert.NotNull(schedule.RecentRuns[1].Duration);
        Assert.Equal(schedule, await GetScheduleAsync());
    }

    [Fact]
    public async Task RecentRuns_OfAWorkflow_HaveItsPhaseAndDuration()
    {
        await StartAsync(Audit(), runSchedules: false);
        var key = await Cluster.TriggerAsync("audit");
        await Cluster.WaitUntilIdleAsync();
        var running = Assert.Single((await GetScheduleAsync()).RecentRuns);

        await AdvanceAsync(2);
        await Cluster.Get<IAudit>(key).Approve(new("anna"));
        await Cluster.WaitUntilIdleAsync();
        var ended = Assert.Single((await GetScheduleAsync()).RecentRuns);

        Assert.Equal(WorkflowPhase.Running, running.Phase);
        Assert.Null(running.Duration);
        Assert.Equal(WorkflowPhase.Completed, ended.Phase);
        Assert.Equal(TimeSpan.FromHours(2), ended.Duration);
    }

    [Fact]
    public async Task RecentRuns_AfterATriggerForAnOldTime_IncludeThatRun()
    {
        await StartAsync(Sweep(Hourly), runSchedules: false);
        for (var minutes = 0; minutes < 6; minutes++)
        {
            await Cluster.TriggerAsync("sweep", Clock.GetUtcNow().AddMinutes(-minutes));
            await Cluster.WaitUntilIdleAsync();
        }

        Assert.Equal([30, 29, 28, 27, 25], (await GetScheduleAsync()).RecentRuns.Select(run => run.DueTime.Minute));
    }

    [Theory]
    [InlineData("")]
    [InlineData("acme/sweep/")]
    [InlineData(ScheduledRuns.NoTenantPrefix)]
    public void FindKeyPrefix_OfATriggeredRun_EndsWithTheName(string prefix)
    {
        var now = Clock.GetUtcNow();

        Assert.Equal($"{prefix}sweep/", ScheduledRuns.FindKeyPrefix("sweep", now, prefix + ScheduledRuns.CreateKey("sweep", now, "1")));
    }
}
