using System.Text.Json;
using Mesh.Faults.Overload;

namespace Mesh.Faults.Scenarios;

/// <summary>Services that wait for a dependency get more calls than they can answer, with default queues and deadlines.</summary>
internal static class OverloadScenarios
{
    private const double MinRateShare = 0.8;
    private const double MinOfferedShare = 0.9;

    /// <summary>If the normal rate is a smaller share of the capacity, the processor is the limit, and the case proves nothing.</summary>
    private const double MinNormalShare = 0.5;

    /// <summary>A queue needs several runs to find an overload, so a few calls may end in another way.</summary>
    private const int ToleratedFailures = 3;

    internal static Scenario[] All { get; } = [new("70", "three replicas: overload with default queues", Tier.Night, Needs.Postgres, RunAsync)];

    private static async Task RunAsync(ScenarioContext context)
    {
        var stage = await DefaultReplicas.StartAsync(context, OverloadServices.Variable, OverloadServices.GetSettings);
        await File.WriteAllTextAsync(Path.Combine(context.Folder, OverloadDriver.StartFile), "");
        var result = Path.Combine(context.Folder, OverloadDriver.ResultFile);
        while (!File.Exists(result))
        {
            if (stage.Cluster.Nodes.FirstOrDefault(node => !node.IsRunning) is { } ended)
            {
                throw new InvalidOperationException($"{ended.Name} exited with code {ended.ExitCode} during the overload.");
            }

            await context.DelayAsync(1);
        }

        var cases = JsonSerializer.Deserialize<OverloadFigures[]>(await File.ReadAllTextAsync(result))!;
        foreach (var figures in cases)
        {
            Check(context, figures);
        }

        var rejectedRuns = cases.Sum(figures => figures.RejectedRuns);
        context.Promise("no call that was rejected as overloaded has run", rejectedRuns == 0, $"{rejectedRuns} ran");
        var offered = cases.Min(figures => figures.OfferedShare);
        context.Promise("each case gets its load", offered >= MinOfferedShare, $"at least {offered:P0}");
    }

    private static void Check(ScenarioContext context, OverloadFigures figures)
    {
        var isValid = figures.NormalRate >= figures.Case.Service.Capacity * MinNormalShare;
        var keepsRate = figures.Rate >= figures.NormalRate * MinRateShare;
        var rejectsExcess = figures.OtherFailures <= Math.Max(ToleratedFailures, figures.Overloaded / 10);
        var recovery = figures.RecoverySeconds is { } seconds ? $"after {seconds:0.0} s" : $"not within {figures.Case.RecoverySeconds} s";
        context.Promise(
            $"{figures.Case.Title}: keeps its rate, and rejects the excess",
            isValid && keepsRate && rejectsExcess,
            $"{figures.Rate / figures.NormalRate:P0} of {figures.NormalRate:0.#}/s; {figures.Overloaded} overloaded, "
                + $"{figures.OtherFailures} other failures; normal latency {recovery}{(isValid ? "" : "; the machine is too busy")}");
    }
}
