using Xunit.Abstractions;

namespace Mesh.Workflows.Tests;

/// <summary>The test kills the node on which a step has begun, as the step would.</summary>
public sealed class PacedStepTests(ITestOutputHelper output) : WorkflowTest(output)
{
    [Theory]
    [InlineData(null)]
    [InlineData("mail")]
    public async Task Step_WasRunningInCrashes_WaitsForTheLostNodeOnlyAfterTheSecond_WhileOtherStepsRun(string? limit)
    {
        Configure = mesh => mesh.Set("mesh.state.suspect-wait", "1h").AddLimit("mail", mail => mail.Concurrency = 1);
        await StartAsync(
            run => run.Context.StepAsync(
                "work",
                step =>
                {
                    Record($"{run.Context.Key} run {step.Run}");
                    return run.Context.Key == Key && step.Run <= 2 ? new TaskCompletionSource<string>().Task : Task.FromResult("done");
                },
                new StepOptions { Limit = limit }),
            nodes: 3);
        await WaitUntilAsync(() => Effects.Length == 1);
        Clock.Advance(TimeSpan.FromSeconds(1)); // the nodes note the size of the cluster
        var first = await Cluster.KillOwnerOf<IJob>(Key);
        Clock.Advance(WorkflowLimits.MaxLease);
        await WaitUntilAsync(() => Effects.Length == 2);
        var second = await Cluster.KillOwnerOf<IJob>(Key);

        Clock.Advance(WorkflowLimits.MaxLease);
        await WaitUntilAsync(() => IsLogged("Crash suspects wait", "node"));
        var other = Cluster.Get<IJob>("other");
        await other.StartAsync("input");
        await Cluster.RunToEnd(other);
        Assert.Equal([$"{Key} run 1", $"{Key} run 2", "other run 1"], Effects);

        await Cluster.StartNode(first.Name);
        await Cluster.StartNode(second.Name);
        await WaitUntilAsync(() => Effects.Contains($"{Key} run 3"));
    }
}
