using System.Text;
using Mesh.Administration;
using Mesh.Gateway.Events;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Administration;

/// <summary>The members of the events of <c>GET /v1/events</c> are promised, whatever the snapshots call them.</summary>
public sealed class EventJsonTests
{
    [Fact]
    public void EventsKeepTheirMembersAndRoundTheirNumbers()
    {
        var feed = new EventFeed(new(Pictures: true, Happenings: true), lastEventId: "another.1");
        var first = Snapshot(1, TestSnapshots.EventOf(1));
        var second = Snapshot(2, TestSnapshots.EventOf(2, "node1", "node2") with { Kind = NodeEventKind.RingChanged }, first.Happenings[0]);

        var events = feed.Of(first).Concat(feed.Of(second with { ClusterId = null, IsReady = false, NotReady = ["it's <draining>."] }));

        Golden.Is("events.txt", string.Concat(events.Select(one => $"{one.EventType} {Encoding.UTF8.GetString(one.Data)}\n")));
    }

    private static ClusterSnapshot Snapshot(long number, params NodeEvent[] events)
    {
        var plain = TestSnapshots.Of(number, traffic: 1, [.. events]);
        var (p50, p99) = (TimeSpan.FromMicroseconds(123.4), TimeSpan.FromSeconds(1.5));
        var loaded = plain.Nodes[0] with
        {
            Name = "node2",
            State = NodeCondition.NoLease,
            Accusers = [new("node1", 8.126, "phi-above-threshold")],
            Phi = 8.126,
            Phis = [0.004, 8.126],
            Load = new(10.126, 1.004, 0.336, 20.999, 3, 4, p50, p99),
            SilentFor = TimeSpan.FromMicroseconds(1_500_900),
        };
        var idle = loaded with { Name = "node3", Accusers = [], Phi = null, Phis = [], Load = new(0, 0, 0, 0, 0, 0, null, null) };
        var ring = Ring.Build([new("node1", 1), new("node2", 2)], pointsPerWeight: 16);
        return plain with
        {
            Nodes = [.. plain.Nodes, loaded, idle],
            Services = [new("cart", "keyed", "strict", "bounded-load", null, ring, 7, ["node3"], 20.126)],
            Alarms = [new("ring-disagreement", "cart", ["node3"], "node3 goes by another ring.")],
            Traffic = [.. plain.Traffic, new(plain.At.AddSeconds(number), [1.111, 2.226, 3, 4, 5, 6], 0.336, p50, p99, 3)],
        };
    }
}
