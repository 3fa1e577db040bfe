using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

public sealed class TaskProbeTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private const string Warning = "Task inspection is unavailable";

    [Fact]
    public async Task Runtime_OfThisTestRun_IsSupported()
    {
        Assert.True(TaskProbe.IsSupported, "The private fields of Task have changed in this version of .NET. Update TaskInternals.");

        await StartAsync(_ => Task.FromResult(""));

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
