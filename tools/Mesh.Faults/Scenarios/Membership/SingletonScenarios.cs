using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Services;

namespace Mesh.Faults.Scenarios;

/// <summary>In seed mode with default settings, a network partition separates a Cluster Singleton from two of the three voters.</summary>
internal static class SingletonScenarios
{
    private const int Voters = 3;
    private const double WaitSeconds = 120;

    /// <summary>Shorter than <c>stable-after</c>, so that each further partition postpones the decision of the singleton's side.</summary>
    private const double SecondsBetweenPartitions = 5;

    internal static Scenario[] All { get; } =
    [
        new("87", "a partition isolates a Cluster Singleton", Tier.Night, Needs.Network, context => RunAsync(context, nodes: 3)),
        new("87b", "a partition isolates a Cluster Singleton, whose side keeps splitting", Tier.Night, Needs.Network, context => RunAsync(context, nodes: 5)),
    ];

    private static async Task RunAsync(ScenarioContext context, int nodes)
    {
        context.IsObserved = false;
        var cluster = context.Prepare(nodes, Voters, (setup, number) =>
            setup with { Variables = setup.Variables.SetItem(SingletonHosting.Variable, GetPath(context, number)) });
        await Cluster.StartAsync(cluster.Nodes);
        if (await cluster.AgreeWithinAsync(WaitSeconds, cluster.Nodes) is null)
        {
            throw new TimeoutException($"The nodes did not form a cluster: {cluster.Seen}");
        }

        var oldest = await WaitForSingletonAsync(context, cluster.Nodes);
        FaultyNode[] majority = [.. cluster.But(oldest).Take(Voters - 1)];
        int[] companions = [.. cluster.But(oldest).Except(majority).Select(node => node.Number)];

        var partitionedAt = Monotonic.Now;
        await context.Network.CutAsync([.. majority.Select(node => node.Number)], [oldest.Number, .. companions]);
        foreach (var companion in companions)
        {
            await context.DelayAsync(SecondsBetweenPartitions);
            await context.Network.CutAsync([companion], [oldest.Number, .. companions.Where(other => other != companion)]);
        }

        var successor = await WaitForSingletonAsync(context, majority);
        var hasExited = await oldest.EndsWithinAsync(TimeSpan.FromSeconds(WaitSeconds));
        context.Promise($"{oldest.Name} exits with code 70", hasExited && oldest.ExitCode == 70, hasExited ? $"{oldest.ExitCode}" : "still runs");

        var ended = Monotonic.Duration(ReadTimes(context, oldest).Max() - partitionedAt);
        var started = Monotonic.Duration(ReadTimes(context, successor).Min() - partitionedAt);
        context.Promise(
            "the singleton ends before its successor starts",
            ended < started,
            $"ends at +{ended.TotalSeconds:0.0} s on {oldest.Name}, starts at +{started.TotalSeconds:0.0} s on {successor.Name}");
    }

    private static async Task<FaultyNode> WaitForSingletonAsync(ScenarioContext context, IReadOnlyList<FaultyNode> nodes)
    {
        var began = Monotonic.Now;
        while (Monotonic.Duration(Monotonic.Now - began).TotalSeconds < WaitSeconds)
        {
            if (nodes.FirstOrDefault(node => new FileInfo(GetPath(context, node.Number)) is { Exists: true, Length: > 0 }) is { } host)
            {
                return host;
            }

            await context.DelayAsync(0.25);
        }

        throw new TimeoutException($"No singleton started within {WaitSeconds} s.");
    }

    private static IEnumerable<long> ReadTimes(ScenarioContext context, FaultyNode node) =>
        File.ReadLines(GetPath(context, node.Number)).Select(line => long.Parse(line, null));

    private static string GetPath(ScenarioContext context, int node) => Path.Combine(context.Folder, $"{node}.singleton");
}
