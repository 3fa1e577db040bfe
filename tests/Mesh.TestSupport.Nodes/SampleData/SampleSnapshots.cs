using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Membership;

namespace Mesh.Tests.Support;

/// <summary>Snapshots of clusters that do not exist. The same seed gives the same snapshot.</summary>
internal static class SampleSnapshots
{
    public const int Points = 256;

    private const int TrafficSeconds = 180;
    private const int PhiSeconds = 60;

    public static DateTimeOffset Noon { get; } = new(2026, 7, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>Returns a snapshot of healthy nodes, which the first of them has taken.</summary>
    public static ClusterSnapshot Of(int nodes, long number = 1, int seed = 7)
    {
        var random = new Random(seed);
        ImmutableArray<NodeSnapshot> all = [.. Enumerable.Range(1, nodes).Select(index => Node($"node{index}", index <= 3, random))];
        var ring = Ring.Build(all.Select(node => new RingMember(node.Name, node.Weight)), Points);
        return new ClusterSnapshot(
            number,
            Noon,
            "node1",
            "01J9ZK3V",
            true,
            [],
            [.. all.OrderBy(node => node.Name, StringComparer.Ordinal)],
            [
                Service("echo", "handler", "preferred", ring, 400 * nodes) with { KeylessPolicy = "least-loaded" },
                Service("sessions", "keyed", "strict", ring, 150 * nodes),
            ],
            [],
            [.. Enumerable.Range(0, TrafficSeconds).Select(second => Traffic(second, nodes, random))],
            [
                new(3, Noon.AddSeconds(-95), NodeEventKind.RingChanged, "sessions", ["node1"], "node3 joined the ring of sessions: 33.4 % of its keys have moved."),
                new(2, Noon.AddSeconds(-96), NodeEventKind.Up, "node3", [], "node3 has joined the cluster and takes part."),
                new(1, Noon.AddSeconds(-140), NodeEventKind.Up, "node2", [], "node2 has joined the cluster and takes part."),
            ]);
    }

    /// <summary>Changes nodes of a snapshot.</summary>
    public static ClusterSnapshot With(this ClusterSnapshot snapshot, Func<NodeSnapshot, NodeSnapshot> change) =>
        snapshot with { Nodes = [.. snapshot.Nodes.Select(change)] };

    /// <summary>Makes a node one whose connections are lost, as all others report.</summary>
    public static ClusterSnapshot Killed(this ClusterSnapshot snapshot, string name) => snapshot.With(node => node.Name != name ? node : node with
    {
        State = NodeCondition.Suspect,
        Why = "node1 and node2 lost their connections to it 2.1 s ago. The node has not reported for 2 s.",
        Phi = double.PositiveInfinity,
        Phis = [.. node.Phis.SkipLast(8), .. Enumerable.Range(1, 8).Select(step => step < 3 ? step * 4.0 : double.PositiveInfinity)],
        Accusers =
        [
            .. snapshot.Nodes.Where(other => other.Name != name)
                .Select(other => new SuspicionReport(other.Name, double.PositiveInfinity, "connection-lost")),
        ],
        Load = null,
        SilentFor = TimeSpan.FromSeconds(2),
    });

    /// <summary>Makes a node starved, as it reports itself.</summary>
    public static ClusterSnapshot Starved(this ClusterSnapshot snapshot, string name) => snapshot.With(node => node.Name != name ? node : node with
    {
        State = NodeCondition.Starved,
        Doubt = 5,
        Why = "The node has multiplied its detection timeouts by 5: its work was delayed by 612 ms.",
        Phi = 3.1,
    });

    /// <summary>Makes a node frozen: its connections stay open, but nothing arrives from it.</summary>
    public static ClusterSnapshot Frozen(this ClusterSnapshot snapshot, string name) => snapshot.Killed(name).With(
        node => node.Name != name ? node : node with
        {
            Phi = 14.2,
            Why = "node1 and node2 got no answer to a ping in time 2.1 s ago. The node has not reported for 2 s.",
            Accusers = [.. node.Accusers.Select(one => one with { Phi = 14.2, Cause = "ping-unanswered" })],
        });

    /// <summary>Shows a partition from the view of a node that is alone on its side.</summary>
    public static ClusterSnapshot CutOff(this ClusterSnapshot snapshot, string name)
    {
        var alone = snapshot.With(node => node.Name == name
            ? node with { State = NodeCondition.NoLease, Why = "The node is on the side without a quorum, and has no lease: it can reach 0 of 2 other voters. Requests to stateful services are suspended." }
            : node with { State = NodeCondition.Suspect, Phi = 20, Accusers = [new(name, 20, "ping-unanswered")], Load = null });
        return alone with
        {
            Node = name,
            IsReady = false,
            NotReady = ["it has no lease."],
            Alarms = [new("no-majority", name, [name], $"This snapshot shows only the view of {name}. The node can reach 0 of 2 other voters, so it is on the side without a quorum.")],
        };
    }

    private static NodeSnapshot Node(string name, bool isVoter, Random random)
    {
        var run = 550 * (0.4 + random.NextDouble());
        return new(
            name,
            $"akka.tcp://mesh@{name}:4053",
            "up",
            NodeCondition.Healthy,
            "",
            isVoter,
            1,
            "0.1.0",
            1,
            [],
            0.3 + random.NextDouble(),
            [.. Enumerable.Range(0, PhiSeconds).Select(_ => random.NextDouble() * 1.6)],
            new(run, 0, 0, run, random.Next(1, 9), random.Next(1, 9), TimeSpan.FromMicroseconds(random.Next(180, 420)), TimeSpan.FromMicroseconds(random.Next(1_500, 4_800))),
            TimeSpan.Zero);
    }

    private static ServiceSnapshot Service(string name, string kind, string affinity, Ring ring, double run) =>
        new(name, kind, affinity, "consistent-hash", null, ring, 3, [], run);

    private static TrafficPoint Traffic(int second, int nodes, Random random)
    {
        var replied = nodes * (500 + (90 * Math.Sin(second / 19.0)) + (random.NextDouble() * 40));
        var isBad = second is > 70 and < 84;
        return new(
            Noon.AddSeconds(second - TrafficSeconds),
            [replied, nodes * 4, isBad ? nodes * 25 : 0, isBad ? nodes * 9 : 0, isBad ? nodes * 14 : 0, isBad ? nodes * 6 : 0],
            isBad ? nodes * 20 : 0,
            TimeSpan.FromMicroseconds(280 + random.Next(60)),
            TimeSpan.FromMicroseconds((isBad ? 9_000 : 2_600) + random.Next(900)),
            nodes);
    }
}
