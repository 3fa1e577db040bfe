using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class CancellationTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Fact]
    public async Task Cancel_DuringAWait_RunsTheCompensationAndEndsAsCancelled()
    {
        await StartAsync(async run =>
        {
            await Step(run.Context, "reserve");
            try
            {
                await run.Context.SleepAsync("pause", Day, run.Token);
                return "done";
            }
            catch (OperationCanceledException)
            {
                await Step(run.Context, "release");
                throw;
            }
        });
        await SettleAsync();

        await Job.CancelAsync();
        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Cluster.RunToEnd(Job)).Phase);
        Assert.Equal(["reserve", "release"], Effects);
        Assert.Equal(["start", "reserve", "cancel", "release"], await ReadHistoryAsync());
        Assert.Equal("workflow-cancelled", (await Assert.ThrowsAsync<MeshException>(() => Job.GetResultAsync())).Code);
    }

    [Fact]
    public async Task Cancel_ThatMeetsASuccess_LeavesItASuccess()
    {
        var gate = new TaskCompletionSource<string>();
        await StartAsync(run => run.Context.StepAsync(
            "ship",
            _ =>
            {
                Record("begun");
                return gate.Task;
            },
            cancellationToken: run.Token));
        await WaitUntilAsync(() => Effects.Length == 1);

        await Job.CancelAsync();
        gate.SetResult("shipped");

        Assert.Equal("shipped", await CompleteAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cancel_OfARunningStep_ReachesItsTokenWhereverItRuns(bool movesKey)
    {
        await StartAsync(async run =>
        {
            await run.Context.StepAsync("ship", step => Task.Delay(Day, run.Clock, step.CancellationToken), cancellationToken: run.Token);
            return "done";
        });
        await SettleAsync();
        await (movesKey ? MoveKeyAsync() : Task.CompletedTask);

        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Cluster.RunFor(Job, TimeSpan.FromSeconds(9))).Phase);
        Assert.Equal(0, Assert.Single(await Job.GetHistoryAsync(), entry => entry.Name == "ship").FailedAttempts);
    }

    [Fact]
    public async Task Cancel_BetweenTwoAttempts_EndsTheStepAtOnce()
    {
        await StartAsync(run => run.Context.StepAsync("ship", string (_) => throw new IOException(), new() { RetryDelay = Day }, run.Token));
        await SettleAsync();

        await Job.CancelAsync();

        Assert.Equal(WorkflowPhase.Cancelled, (await Job.GetStatusAsync()).Phase);
    }

    [Fact]
    public async Task Terminate_StopsTheStepsAndRunsNoCode()
    {
        await StartAsync(async run =>
        {
            try
            {
                await run.Context.StepAsync("ship", step => Task.Delay(Day, run.Clock, step.CancellationToken));
                return "done";
            }
            finally
            {
                await Step(run.Context, "release");
            }
        });
        await SettleAsync();

        var status = await Operations.TerminateAsync("job", Key, "a duplicate", default);

        Assert.Equal((WorkflowPhase.Terminated, "An operator terminated the workflow: a duplicate"), (status.Phase, status.Error?.Message));
        await WaitUntilAsync(() => Operations.ActiveSteps == 0);
        Assert.Empty(Effects);
        Assert.Equal("already-ended", (await Assert.ThrowsAsync<MeshException>(() => Operations.ResumeAsync("job", Key, default))).Code);
    }
}
