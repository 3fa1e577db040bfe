using System.Globalization;
using Mesh.FailureDetection;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Describes events of this node and its peers in sentences. Pure.</summary>
internal static class EventText
{
    /// <summary>This node starts or stops suspecting a peer.</summary>
    public static ObservedEvent Of(SuspicionChanged changed) => changed.Suspicion.IsSuspect
        ? new(NodeEventKind.Suspect, changed.Node,
            $"{changed.Node} is suspect: {CauseOf(changed.Suspicion)}. Requests avoid the node, but it still owns its keys.")
        : new(NodeEventKind.Well, changed.Node, $"{changed.Node} is responding again and receives requests.");

    /// <summary>A node becomes starved.</summary>
    public static ObservedEvent Starved(string node, int doubt, TimeSpan starved) => new(
        NodeEventKind.Starved, node,
        string.Create(CultureInfo.InvariantCulture,
            $"{node} is starved of CPU: its work was delayed by {starved.TotalMilliseconds:0} ms. "
            + $"It has multiplied its detection timeouts by {doubt}, so it suspects other nodes later."));

    /// <summary>A node is not starved any more.</summary>
    public static ObservedEvent Calm(string node) => new(NodeEventKind.Calm, node, $"{node} has recovered from CPU starvation.");

    /// <summary>A node starts to drain.</summary>
    public static ObservedEvent Drains(string node, string underWay) => new(
        NodeEventKind.Drain, node,
            $"{node} is draining: it accepts no new work, finishes its current work, and then leaves. In progress: {underWay}.");

    /// <summary>A node has lost its lease, or holds it again.</summary>
    public static ObservedEvent Lease(string node, bool holds, in LeaseState lease, bool isVoter) => holds
        ? new(NodeEventKind.LeaseHeld, node, $"{node} has its lease again. Requests to stateful services resume.")
        : new(NodeEventKind.LeaseLost, node, lease.Holds
            ? $"{node} briefly lost its lease, because too few voters answered in time. Requests to stateful services were suspended." // the lease is already back
            : $"{node} has no lease: it can reach {Voters(lease, isVoter)}. Requests to stateful services are suspended.");

    /// <summary>An alarm is raised or cleared.</summary>
    public static ObservedEvent Of(Alarm alarm, bool isOver) => isOver
        ? new(NodeEventKind.AlarmOver, alarm.Subject, $"Resolved: {alarm.Text}", alarm.Kind)
        : new(NodeEventKind.Alarm, alarm.Subject, alarm.Text, alarm.Kind);

    /// <summary>How many voters a node hears, not counting itself: <c>0 of 2 other voters</c>.</summary>
    public static string Voters(in LeaseState lease, bool isVoter)
    {
        var own = isVoter ? 1 : 0;
        return $"{Math.Max(0, lease.Answering - own)} of {lease.Voters - own} {(isVoter ? "other voters" : "voters")}";
    }

    /// <summary>Lists names: <c>node1, node2 and 3 more</c>.</summary>
    /// <param name="names">At least one.</param>
    /// <param name="most">Most names to list; the rest is counted.</param>
    public static string Names(IReadOnlyList<string> names, int most) => names.Count switch
    {
        1 => names[0],
        _ when names.Count > most => $"{string.Join(", ", names.Take(most))} and {names.Count - most} more",
        _ => $"{string.Join(", ", names.SkipLast(1))} and {names[^1]}",
    };

    private static string CauseOf(in Suspicion suspicion) => suspicion.Cause switch
    {
        SuspicionCause.NeverConnected or SuspicionCause.ConnectionLost => "the connection was lost or cannot be established",
        SuspicionCause.PingUnanswered => "it did not answer a ping in time",
        SuspicionCause.PhiAboveThreshold => string.Create(
            CultureInfo.InvariantCulture, $"it has been silent for unusually long (phi {suspicion.Phi:0.0})"),
        SuspicionCause.Unreachable => "the cluster reports it as unreachable, and there is no direct connection to it",
        SuspicionCause.ThreadPoolStarved => "its thread pool is starved",
        SuspicionCause.StoreLost => "it cannot reach the database",
        SuspicionCause.StoreSlow => "its connection to the database is slow",
        SuspicionCause.DataPortUnreachable => "another replica cannot reach its data port",
        _ => "it appears to be unhealthy",
    };
}
