using Mesh.Administration;
using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>Steps that ignore their tokens. Each node has one worker.</summary>
public sealed class HungStepTests(ITestOutputHelper output) : WorkflowTest(output)
{
    private readonly TaskCompletionSource<string> _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private IEnumerable<Alarm> Alarms =>
        HungRequests.AlarmsOf("node1", Cluster.Nodes[0].Services.GetRequiredService<MeshRuntime>().Services.All);

    [Fact]
    public async Task Step_InstanceIsTerminated_FreesItsWorker_AndRaisesTheAlarmUntilItReturns()
    {
        await StartHangingAsync();
        var other = Cluster.Get<IJob>("other");
        await other.StartAsync("other");

        await Operations.TerminateAsync("job", Key, reason: null, default);

        await WaitUntilAsync(() => Effects.Contains("other"));
        Assert.True(IsLogged("Step abandoned", "'work'"));
        Clock.Advance(TimeSpan.FromSeconds(5));
        Assert.Contains($"the step 'work' for '{Key}'", Assert.Single(Alarms).Text, StringComparison.Ordinal);
        _release.SetResult("late");
        await WaitUntilAsync(() => !Alarms.Any());
    }

    [Fact]
    public async Task Step_InstanceIsCanceled_IsStillAwaited()
    {
        await StartHangingAsync();

        await Job.CancelAsync();
        for (var round = 0; round < 3; round++)
        {
            Clock.Advance(TimeSpan.FromSeconds(5));
            await Cluster.Settle();
        }

        Assert.Equal((1, false), (Operations.ActiveSteps, IsLogged("Step abandoned")));
        _release.SetResult("late");
    }

    private async Task StartHangingAsync()
    {
        await StartAsync(
            run => run.Context.StepAsync(
                "work",
                _ =>
                {
                    Record(run.Input);
                    return run.Input == "other" ? Task.FromResult("done") : _release.Task;
                },
                new() { Timeout = Day }),
            hocon: "mesh.workflows.steps = 1");
        await WaitUntilAsync(() => Effects.Length == 1);
    }
}
