using Mesh.Faults.Processes;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Scenarios;

/// <summary>Networks that are partitioned, lose packets, or have little bandwidth.</summary>
internal static class NetworkScenarios
{
    internal static Scenario[] All { get; } =
    [
        new("5", "partition 2|1 for 45 s", Tier.Change, Needs.Network, PartitionAsync),
        new("6", "one-way partition from node1 to node3 for 45 s", Tier.Change, Needs.Network, OneWayAsync),
        new("7", "partition between node1 and node3; node2 reaches both", Tier.Night, Needs.Network, BridgeAsync),
        new("7a", "every node is isolated for 12 s", Tier.Night, Needs.Network, IsolationAsync),
        new("8a", "5 % of packets lost for 60 s", Tier.Night, Needs.Network, context => LossAsync(context, 5, 99.9)),
        new("8b", "20 % of packets lost for 60 s", Tier.Change, Needs.Network, context => LossAsync(context, 20, 99)),
        new("8c", "50 % of packets lost for 60 s", Tier.Night, Needs.Network, HeavyLossAsync),
        new("10", "bandwidth to one node is limited to 1 Mbit/s", Tier.Night, Needs.Network, ThinLinkAsync),
        new("22", "the first seed restarts during a partition", Tier.Change, Needs.Network, SeedCutOffAsync),
        new("22b", "3 seeds, 6 workers: a partition separates most nodes from most voters",
            Tier.Change, Needs.Network, SevenAgainstTwoAsync),
        new("28", "1,000 payloads of 64 KiB over 20 Mbit/s", Tier.Night, Needs.Network, LargeOnThinLinkAsync),
    ];

    private static async Task PartitionAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var (ours, theirs) = ((IReadOnlyList<FaultyNode>)[cluster[1], cluster[2]], cluster[3]);
        var pages = await context.WatchDashboardsAsync(cluster.Nodes);
        var load = context.Load(ours, context.FullOrShort(200, 100), "echo,counter", Mixed);
        var minority = context.Load([theirs], context.FullOrShort(100, 50), "counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        context.AllowExit(theirs);
        var cut = Monotonic.Now;
        await context.Network.CutAsync([1, 2], [3]);
        var severed = Monotonic.Now; // a lease may have been granted until here
        var ended = await theirs.EndsWithinAsync(TimeSpan.FromSeconds(45));
        var took = Monotonic.Duration(Monotonic.Now - cut);
        var exitCode = ended ? theirs.ExitCode : (int?)null;
        await context.DelayAsync(Math.Max(0, 45 - took.TotalSeconds));
        var healed = Monotonic.Now;
        await context.Network.HealAsync();
        await (ended ? theirs.StartAsync() : Task.CompletedTask); // as its supervisor would
        var back = await cluster.AgreeWithinAsync(60, cluster.Nodes);
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        var other = await minority.EndAsync();
        var late = ScenarioContext.Executions(cluster).Count(run => run.What == RecordedEvent.Start && run.Service == "counter"
            && run.Node == theirs.Name && run.At > severed.After(4.25) && run.At < healed);
        context.PromiseShare(
            "replies on the majority side from +6 s (preferred affinity)",
            99.9, history.Share(cut.After(6), healed, one => one.Service == "echo"));
        context.Promise(
            "counters answer again on the majority side",
            15, history.LastFailure(cut, one => one.Service == "counter" && one.Began < healed));
        context.Promise("the minority starts no strict request after its lease expires", late == 0, $"{late} started");
        context.Promise("the minority node exits", 20, ended ? took : null);
        context.Promise("exit code 70", exitCode == 70, exitCode is { } code ? $"{code}" : "none");
        context.Promise("the node rejoins the ring after the network is repaired", 20, back);
        var minorityAnswers = other.Failed(one => one.Began > cut.After(6) && one.Ended < healed).All(one =>
            one.Outcome is OutcomeNames.Unreachable or OutcomeNames.Rejected or OutcomeNames.Unsent or OutcomeNames.GatewayLost);
        context.Promise(
            "the minority refuses requests from +6 s",
            minorityAnswers, other.Failures(one => one.Began > cut.After(6) && one.Ended < healed));
        context.Promise("all dashboards name node3", 6, pages.TimeUntilBlamed(theirs, cut, cluster.Nodes));
        context.ReportFigure("headlines on node1's dashboard", pages.HeadlinesSince(cluster[1], cut));
        context.ReportFigure("headlines on node3's dashboard", pages.HeadlinesSince(theirs, cut));
        context.PromiseStrict(await context.CheckAsync(cluster, history.With(other)));
    }

    private static async Task OneWayAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        var cut = Monotonic.Now;
        await context.Network.DropAsync([1], [3]);
        await EndThenHealAsync(context, cluster, load, cut, 45);
    }

    private static async Task BridgeAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        var cut = Monotonic.Now;
        await context.Network.CutAsync([1], [3]);
        await EndThenHealAsync(context, cluster, load, cut, 45);
    }

    private static async Task EndThenHealAsync(ScenarioContext context, Cluster cluster, LoadProcess load, long cut, double seconds)
    {
        var supervisor = context.Supervise(cluster);
        await context.DelayAsync(seconds);
        var left = supervisor.Ended;
        var healed = Monotonic.Now;
        await context.Network.HealAsync();
        var back = await cluster.AgreeWithinAsync(60, cluster.Nodes);
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        // Akka's resolver downs both nodes that can't see each other. A third that sees both must stay.
        context.Promise(
            "only the two partitioned nodes leave the cluster",
            !left.Contains(cluster[2].Name), $"{left.Count} times: {string.Join(", ", left)}");
        context.PromiseShare(
            "replies from +6 s (preferred affinity)", 99, history.Share(cut.After(6), healed, one => one.Service == "echo"));
        context.Promise("all nodes are in the ring after the network is repaired", 20, back);
        await context.CheckAsync(cluster, history);
    }

    private static async Task IsolationAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        context.Supervise(cluster);
        await context.Network.CutAsync([1], [2, 3]);
        await context.Network.CutAsync([2], [3]);
        var severed = Monotonic.Now;
        await context.DelayAsync(12);
        var healed = Monotonic.Now;
        await context.Network.HealAsync();
        var back = await cluster.AgreeWithinAsync(60, cluster.Nodes);

        var history = await load.EndAsync();
        var ran = ScenarioContext.Executions(cluster).Count(run => run.What == RecordedEvent.Start && run.Service == "counter"
            && run.At > severed.After(4.25) && run.At < healed);
        context.Promise("no node starts a strict request without a lease", ran == 0, $"{ran} started");
        context.Promise("all nodes agree on the ring after the network is repaired", 30, back);
        await context.CheckAsync(cluster, history);
    }

    private static async Task LossAsync(ScenarioContext context, int percent, double share)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        var lossy = Monotonic.Now;
        await context.Network.LoseAsync(percent, [1, 2, 3]);
        await context.DelayAsync(60);
        await context.Network.HealAsync();
        var healed = Monotonic.Now;
        await context.DelayAsync(5);

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(lossy, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseShare("replies", share, history.Share(lossy, healed));
        await context.CheckAsync(cluster, history);
    }

    private static async Task HeavyLossAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load(cluster.Nodes, 200, "echo,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        context.Supervise(cluster);
        await context.Network.LoseAsync(50, [1, 2, 3]);
        await context.DelayAsync(60);
        await context.Network.HealAsync();
        context.Promise("all nodes are in the ring after the network is repaired", 30, await cluster.AgreeWithinAsync(90, cluster.Nodes));

        var history = await load.EndAsync();
        await context.CheckAsync(cluster, history);
    }

    private static async Task ThinLinkAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[1], cluster[2]], 200, "echo", load => load with { Deadline = TimeSpan.FromSeconds(5) });
        await context.RecordBaselineAsync(cluster);

        var thin = Monotonic.Now;
        await context.Network.ThinAsync(3, 1_000);
        await context.DelayAsync(60);
        await context.Network.WidenAsync(3);
        context.Promise("all nodes agree on the ring after the fault", 15, await cluster.AgreeWithinAsync(60, cluster.Nodes));

        var history = await load.EndAsync();
        var alarms = cluster.Watch.FalseAlarms(thin, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseShare("replies", 99, history.Share(thin, Monotonic.Now));
        await context.CheckAsync(cluster, history);
    }

    private static async Task LargeOnThinLinkAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        await context.RecordBaselineAsync(cluster);

        var thin = Monotonic.Now;
        await context.Network.ThinAsync(3, 20_000);
        var load = context.Load([cluster[1]], 50, "echo", load => load with
        {
            PayloadBytes = 64 << 10,
            Deadline = TimeSpan.FromSeconds(10),
        });
        await context.DelayAsync(20);
        var history = await load.EndAsync();
        await context.Network.WidenAsync(3);

        var alarms = cluster.Watch.FalseAlarms(thin, cluster.Nodes);
        context.Promise("no node is marked unreachable", alarms == 0, $"{alarms} seen");
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task SeedCutOffAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(3);
        var load = context.Load([cluster[2], cluster[3]], 200, "echo", Idempotent);
        await context.RecordBaselineAsync(cluster);

        await context.KillAsync(cluster[1]);
        await context.Network.CutAsync([1], [2, 3]);
        await cluster[1].StartAsync();
        await context.DelayAsync(30);
        var isReady = await cluster[1].IsReadyAsync();
        await context.Network.HealAsync();
        context.Promise("the partitioned seed forms no cluster", !isReady, isReady ? "it was ready" : "never ready");
        context.Promise("all nodes agree on the ring after the network is repaired", 30, await cluster.AgreeWithinAsync(90, cluster.Nodes));

        var history = await load.EndAsync();
        context.PromiseNoneFailed(history);
        await context.CheckAsync(cluster, history);
    }

    private static async Task SevenAgainstTwoAsync(ScenarioContext context)
    {
        var cluster = await context.StartAsync(9);
        int[] many = [1, 4, 5, 6, 7, 8, 9];
        var load = context.Load([cluster[2], cluster[3]], 200, "echo,counter", Mixed);
        await context.RecordBaselineAsync(cluster);

        var supervisor = context.Supervise(cluster);
        var cut = Monotonic.Now;
        await context.Network.CutAsync(many, [2, 3]);
        await context.DelayAsync(45);
        var ended = many.Select(number => cluster[number].Name).Intersect(supervisor.Ended).Count();
        var healed = Monotonic.Now;
        await context.Network.HealAsync();
        var back = await cluster.AgreeWithinAsync(60, cluster.Nodes);
        await context.DelayAsync(3);

        var history = await load.EndAsync();
        context.Promise("the nodes without a quorum exit", ended == many.Length, $"{ended} of {many.Length}");
        context.PromiseShare(
            "replies on the quorum side from +6 s (preferred affinity)",
            99.9, history.Share(cut.After(6), healed, one => one.Service == "echo"));
        context.Promise("all nodes agree on the ring after the network is repaired", 30, back);
        await context.CheckAsync(cluster, history);
    }

    private static LoadOptions Idempotent(LoadOptions load) => load with { Deadline = TimeSpan.FromSeconds(5) };

    private static LoadOptions Mixed(LoadOptions load) =>
        load with { IdempotentPercent = 50, Deadline = TimeSpan.FromSeconds(5) };
}
