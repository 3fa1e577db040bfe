using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class FailedInstanceTests(ITestOutputHelper output) : CaseTest(output)
{
    private static readonly StepOptions Once = new() { MaxAttempts = 1 };

    private volatile bool _isDown = true;

    private bool HasAlarm => Cluster.Nodes[0].State.Alarms.Any(alarm => alarm.Kind == "workflow-failed");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task FailedStep_AfterKeepFor_StaysWithAnAlarmUntilItIsRetried(bool deletesInBulk)
    {
        if (!deletesInBulk)
        {
            SwitchOff(Safeguard.DeleteInBulk);
        }

        await StartAsync(ShipAsync);
        await Cluster.RunToEnd(Job);
        await WaitForAlarmAsync(true);

        await PassKeepForAsync();

        Assert.Equal("step-failed", (await Job.GetStatusAsync()).Error?.Code);
        Assert.Null(Cluster.Database.Tables.Read(new("job", Key))!.Stored.Wake);
        _isDown = false;
        await Operations.RetryAsync("job", Key, default);
        Assert.Equal("shipped", await CompleteAsync());
        await WaitForAlarmAsync(false);
        await PassKeepForAsync();
        Assert.Equal(WorkflowPhase.NotStarted, (await Job.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task TimedOutInstance_AfterKeepFor_StaysWithAnAlarmUntilItIsDeleted()
    {
        await StartClusterAsync(async run =>
        {
            await run.Context.SleepAsync("pause", 2 * Day, run.Token);
            return "done";
        });
        await Case.StartAsync("input", new WorkflowStartOptions { Timeout = Day });
        await Cluster.RunToEnd(Case);

        await PassKeepForAsync();

        Assert.Equal("workflow-timed-out", (await Case.GetStatusAsync()).Error?.Code);
        await WaitForAlarmAsync(true);
        await Case.DeleteAsync();
        await WaitForAlarmAsync(false);
    }

    [Fact]
    public async Task CompensatedInstance_AfterKeepFor_IsDeletedAndRaisesNoAlarm()
    {
        await StartAsync(async run =>
        {
            try
            {
                return await ShipAsync(run);
            }
            catch (MeshException)
            {
                await Step(run.Context, "refund");
                throw;
            }
        });
        Assert.Equal("step-failed", (await Cluster.RunToEnd(Job)).Error?.Code);

        await AssertExpiresWithoutAlarmAsync();
        Assert.Equal(["refund"], Effects);
    }

    [Fact]
    public async Task FailedChild_WhoseParentHasHandledTheFailure_IsDeletedAndRaisesNoAlarm()
    {
        await StartCaseAsync(async run =>
        {
            try
            {
                return await RunChildAsync(run);
            }
            catch (MeshException) when (run.Input != "child")
            {
                return "handled";
            }
        });
        Assert.Equal("handled", (await Cluster.RunToEnd(Case)).Result);

        await AssertExpiresWithoutAlarmAsync();
    }

    [Fact]
    public async Task FailedChild_WhoseParentHasFailedToo_StaysUntilBothAreRetried()
    {
        await StartCaseAsync(RunChildAsync);
        Assert.Equal("step-failed", (await Cluster.RunToEnd(Case)).Error?.Code);
        await WaitForAlarmAsync(true);

        await PassKeepForAsync();

        _isDown = false;
        await Operations.RetryAsync("job", Key, default);
        await Case.RetryAsync();
        Assert.Equal("shipped", (await Cluster.RunToEnd(Case)).Result);
    }

    [Fact]
    public async Task FailedChild_WhoseFailedParentIsDeleted_Expires()
    {
        await StartCaseAsync(RunChildAsync);
        await Cluster.RunToEnd(Case);
        await PassKeepForAsync();

        await Case.DeleteAsync();

        await AssertExpiresWithoutAlarmAsync();
    }

    [Theory]
    [InlineData("months[1]/wait", true)]
    [InlineData("months[2]/wait", false)]
    public void MayAwait_RunningParentWithALoop_EndsWithTheChildsRound(string open, bool expected)
    {
        var parent = new Instance { Id = "run", Phase = WorkflowPhase.Running, Open = [new(open, WorkflowOperationKind.Sleep, Clock.GetUtcNow())] };

        Assert.Equal(expected, parent.MayAwait(new("run", "months[1]/child")));
    }

    [Fact]
    public async Task RefusedInstance_AfterKeepFor_IsDeletedAndRaisesNoAlarm()
    {
        await StartAsync(run => run.Context.StepAsync("charge", string (_) => throw MeshException.Refused("declined", "The card was declined.")));
        Assert.Equal("declined", (await Cluster.RunToEnd(Job)).Error?.Code);

        await AssertExpiresWithoutAlarmAsync();
    }

    [Theory]
    [InlineData(WorkflowPhase.Failed, "message-failed", true)]
    [InlineData(WorkflowPhase.Failed, "workflow-timed-out", true)] // a child has timed out
    [InlineData(WorkflowPhase.Failed, "declined", false)]
    [InlineData(WorkflowPhase.Terminated, "workflow-terminated", false)]
    [InlineData(WorkflowPhase.Cancelled, "workflow-cancelled", false)]
    public void MayNeedRetry_EndedInstance_DependsOnItsCode(WorkflowPhase phase, string code, bool expected) =>
        Assert.Equal(expected, Instance.None.End(phase, Clock.GetUtcNow(), result: null, new(code, "")).MayNeedRetry);

    private Task<string> ShipAsync(Run run) => run.Context.StepAsync("ship", _ => _isDown ? throw new IOException() : "shipped", Once);

    private Task<string> RunChildAsync(Run run) => run.Input == "child" ? ShipAsync(run) : run.Context.To<IJob>(Key).RunAsync("child", "child");

    private async Task AssertExpiresWithoutAlarmAsync()
    {
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(3));
        Assert.False(HasAlarm);
        await PassKeepForAsync();
        Assert.Equal(WorkflowPhase.NotStarted, (await Job.GetStatusAsync()).Phase);
    }

    private async Task PassKeepForAsync()
    {
        Clock.Advance(6 * Day);
        await AdvanceUntilInactiveAsync();
        await Cluster.AdvanceAsync(2 * Day);
    }

    private Task WaitForAlarmAsync(bool isRaised) => WaitUntilAsync(() =>
    {
        Clock.Advance(TimeSpan.FromSeconds(20));
        return HasAlarm == isRaised;
    });
}
