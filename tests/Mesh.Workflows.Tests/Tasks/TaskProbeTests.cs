using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class TaskProbeTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const string Warning = "Task inspection is unavailable";

    /// <summary>A place in which the inspection does not find a task.</summary>
    private static Task<Payment>? _polled;

    [Fact]
    public async Task Runtime_OfThisTestRun_IsSupported()
    {
        Assert.True(TaskProbe.IsSupported, "The private fields of Task have changed in this version of .NET. Update TaskInternals.");

        await StartAsync(_ => Task.FromResult(""));

        Assert.False(IsLogged(Warning));
    }

    [Fact]
    public async Task Loser_ThatIsPolledThroughAStaticField_LeavesItsSignalQueued()
    {
        await StartAsync(
            async run =>
            {
                _polled = run.Context.ReceiveAsync<Payment>("payment");
                await Task.WhenAny(_polled, run.Context.SleepAsync("first", Day));
                await run.Context.SleepAsync("second", 2 * Day);
                return _polled.IsCompleted ? "paid" : "unpaid";
            },
            hocon: "mesh.workflows.always-replay = off");
        await Cluster.RunFor(Job, 2 * Day);

        await Job.Pay(new(5));

        var status = await Cluster.RunToEnd(Job);
        Assert.Equal(("unpaid", "pay"), (status.Result, Assert.Single(status.UnreceivedSignals)));
        Assert.False(IsLogged(Warning));
    }

    [Fact]
    public async Task Node_WithoutTaskInspection_WarnsOnceAndBlocksAForgottenReceive()
    {
        SwitchOff(Safeguard.SignalsWaitForAnAwait);
        await StartAsync(async run =>
        {
            await Task.WhenAny(run.Context.ReceiveAsync<Payment>("early"), run.Context.SleepAsync("day", Day));
            return (await run.Context.ReceiveAsync<Payment>("late")).Note;
        });
        await Cluster.RunFor(Job, 2 * Day);

        await Job.Pay(new(5));

        AssertBlocked(await SettleAsync(), "invalid-operation", "'late'", "'early'");
        Assert.Equal(["pay"], (await Job.GetStatusAsync()).UnreceivedSignals);
        Assert.Single(Log, line => line.Contains(Warning, StringComparison.Ordinal));
    }
}
