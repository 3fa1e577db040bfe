using Mesh.Membership;

namespace Mesh.Background;

/// <summary>Decides which node sweeps the mail of a service, and which node takes over if that node cannot. Pure.</summary>
/// <remarks>
/// The first node by name sweeps. It may have lost the store or hang, which no other node can know for sure. So the next nodes check
/// periodically for overdue work: the higher a node's rank, the longer the work must be overdue. A node that finds such work takes over
/// temporarily.
/// </remarks>
internal static class SweepRules
{
    /// <summary>How long a node takes over before it checks again whether that is needed.</summary>
    public static readonly TimeSpan TakeoverDuration = TimeSpan.FromMinutes(1);

    private const int MaxRank = 5; // beyond that, many nodes would run the same search
    private const int MinPauseMilliseconds = 50;
    private const int MaxPauseMilliseconds = 10_000;

    private static readonly TimeSpan OverduePerRank = TimeSpan.FromSeconds(5);

    /// <summary>Keeps an idle node from flooding busy nodes with notifications.</summary>
    private static readonly TimeSpan PauseWithoutEstimate = TimeSpan.FromSeconds(1);

    /// <summary>Returns how long a notification keeps its place after its key has replied that its work is delayed.</summary>
    /// <remarks>
    /// The sweep has a fixed number of places. If the pause follows the wait of a key, the sweep wakes keys at the rate at which they run.
    /// The pause is shorter than a long wait, because the queue would otherwise run empty before the places are free again.
    /// </remarks>
    /// <param name="longestWait">
    /// How long keys of the service wait for a background slot on this node, which is an estimate for all nodes. Zero means that this node
    /// has no queue from which to estimate.
    /// </param>
    public static TimeSpan GetDelayedKeyPause(TimeSpan longestWait)
    {
        if (longestWait == TimeSpan.Zero)
        {
            return PauseWithoutEstimate;
        }

        // Up to a second, the pause grows quickly, so that the first notifications of a backlog do not fill the queue.
        var wait = longestWait.TotalMilliseconds;
        var shortPause = Math.Min(MinPauseMilliseconds + (wait * 2 / 3), 1_000);
        return TimeSpan.FromMilliseconds(Math.Clamp(wait / 2, shortPause, MaxPauseMilliseconds));
    }

    /// <summary>
    /// Returns how overdue work must be before a node takes it over, which is also its polling interval: zero for the first node. Returns
    /// null if the node leaves the work to other nodes.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="node">The node's name.</param>
    /// <param name="view">The cluster.</param>
    /// <param name="isLost">Recognizes the members that seem dead, although the cluster still finds them reachable.</param>
    public static TimeSpan? GetMinOverdue(string service, string node, MeshView view, Func<MeshMember, bool> isLost)
    {
        if (GetRank(service, node, view) is not { } rank)
        {
            return null;
        }

        rank -= view.Services[service].Members.Count(member =>
            string.CompareOrdinal(member.Name, node) < 0 && isLost(member) && member.Reachable && member.DeliversMailOf(service));
        return rank <= MaxRank ? rank * OverduePerRank : null;
    }

    /// <summary>Whether a node is the first, by name, of the reachable nodes that can deliver a service's mail.</summary>
    public static bool IsFirst(string service, string node, MeshView view) => GetRank(service, node, view) == 0;

    private static int? GetRank(string service, string node, MeshView view)
    {
        if (!view.Services.TryGetValue(service, out var offered))
        {
            return null;
        }

        var rank = Array.IndexOf(ServiceFacts.Get(offered).MailNodes, node);
        return rank < 0 ? null : rank;
    }
}
