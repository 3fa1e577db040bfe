using Mesh.Faults.Records;

namespace Mesh.Faults.Scenarios;

/// <summary>Networks with high latency.</summary>
internal static class LatencyScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("9", "50 ± 10 ms of latency between nodes for 30 s", Tier.Night, Needs.Network, context => SlowAsync(context, 50, 10, 30)),
        new("9b", "150 ± 75 ms of latency between nodes for 30 s", Tier.Night, Needs.Network, context => SlowAsync(context, 150, 75, 30)),
        new("9c", "1 s of latency between nodes for 3 s", Tier.Night, Needs.Network, context => SlowAsync(context, 1_000, 0, 3)),
    ];

    private static async Task SlowAsync(ScenarioContext context, int delay, int jitter, double seconds)
    {
        await context.Network.PutSlowSwitchAsync([1, 2, 3]);
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", load => load with
        {
            IdempotentPercent = 50,
            Deadline = TimeSpan.FromSeconds(5),
        });
        await context.RecordBaselineAsync(cluster);

        var slow = Monotonic.Now;
        await context.Network.SlowAsync(delay, jitter);
        await context.DelayAsync(seconds);
        var over = Monotonic.Now;
        await context.Network.SlowAsync(0, 0);
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        var before = history.Percentile(0.99, history.From, slow);
        var most = before + (2 * TimeSpan.FromMilliseconds(2 * (delay + jitter))); // plus two round trips
        var alarms = cluster.Watch.FalseAlarms(slow, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.Promise("p99 latency is within two round trips of the baseline", most.TotalSeconds, history.Percentile(0.99, slow, over));
        context.PromiseShare("replies", 95, history.Share(slow, over));
        await context.CheckAsync(cluster, history);
    }
}
