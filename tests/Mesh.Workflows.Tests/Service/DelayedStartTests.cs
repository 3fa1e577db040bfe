using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class DelayedStartTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SendAfter_EndedInstanceIsDeletedMeanwhile_StartsANewInstance(bool deletesInBulk)
    {
        if (!deletesInBulk)
        {
            SwitchOff(Safeguard.DeleteInBulk);
        }

        await StartAsync(run => run.Context.StepAsync("ship", _ => "shipped"));
        await CompleteAsync();
        await Cluster.SendAsync(messages => messages.To<IJob>(Key).SendAfter(10 * Day, job => job.StartAsync("again")));
        await Cluster.WaitUntilIdleAsync();
        Clock.Advance(6 * Day);
        await Cluster.WaitUntilIdleAsync();
        await AdvanceUntilInactiveAsync();

        // The sweep must find the key, because the wait for an idle cluster would wake the key itself.
        Clock.Advance(2 * Day);
        await WaitUntilAsync(() => Cluster.Database.Tables.Read(new("job", Key))?.Stored.State is null);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(WorkflowPhase.NotStarted, (await Job.GetStatusAsync()).Phase);

        Clock.Advance(2 * Day);
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal("shipped", await CompleteAsync());
    }

    [Fact]
    public async Task EnqueueAfter_OneOfTwoStartsIsCanceled_StartsTheOtherWhenItIsDue()
    {
        await StartClusterAsync(run => run.Context.StepAsync("ship", _ => "shipped"));
        var (kept, canceled) = ("", "");
        await Cluster.SendAsync(messages =>
        {
            kept = messages.EnqueueAfter<IJob>(Day, job => job.StartAsync("kept"));
            canceled = messages.EnqueueAfter<IJob>(Day, job => job.StartAsync("canceled"));
        });
        await Cluster.SendAsync(messages => messages.CancelJob<IJob>(canceled));
        await Cluster.WaitUntilIdleAsync();
        var page = await Cluster.Background.ListAsync(new() { Name = "job", State = BackgroundState.Scheduled });
        var summary = (await Cluster.Background.GetOverviewAsync()).Summaries.Single(own => own.Name == "job");
        Assert.Equal(1, summary.Counts[BackgroundState.Scheduled].Value);
        var scheduled = Assert.Single(page.Items);
        Assert.Equal((kept, WorkflowPhase.NotStarted), (scheduled.Key, await GetPhaseAsync(kept)));

        Clock.Advance(Day);
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal((WorkflowPhase.Completed, WorkflowPhase.NotStarted), (await GetPhaseAsync(kept), await GetPhaseAsync(canceled)));
    }

    [Fact]
    public async Task Cancel_StartIsEnqueuedWithADelay_CancelsTheJob()
    {
        await StartClusterAsync(run => run.Context.StepAsync("ship", _ => "shipped"));
        var id = "";
        await Cluster.SendAsync(messages => id = messages.EnqueueAfter<IJob>(Day, job => job.StartAsync("input")));

        await Cluster.Get<IJob>(id).CancelAsync();
        await Cluster.WaitUntilIdleAsync();
        Assert.Equal(MeshJobState.Canceled, (await Cluster.FindJobAsync<IJob>(id))?.State);
        await Cluster.AdvanceAsync(2 * Day);

        Assert.Equal(WorkflowPhase.Cancelled, await GetPhaseAsync(id));
    }

    private async Task<WorkflowPhase> GetPhaseAsync(string key) => (await Cluster.Get<IJob>(key).GetStatusAsync()).Phase;
}
