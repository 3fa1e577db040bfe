using Mesh.Membership;

namespace Mesh.MailDelivery;

/// <summary>Decides which node sweeps the mail of a service, and which takes over if that one can't. Pure.</summary>
/// <remarks>
/// The first node by name sweeps. It may have lost the store or hang, which no other node can know for sure. So the next nodes check
/// periodically for overdue work: the higher a node's rank, the longer the work must be overdue. A node that finds some takes over for a
/// while.
/// </remarks>
internal static class SweepRules
{
    /// <summary>How long a node takes over before it checks again whether that is needed.</summary>
    public static readonly TimeSpan TakenFor = TimeSpan.FromMinutes(1);

    private const int MaxRank = 5; // beyond that, many nodes would run the same search

    private static readonly TimeSpan LatePerPlace = TimeSpan.FromSeconds(5);

    /// <summary>Returns how long a notification keeps its place after its key has replied that its work is delayed.</summary>
    /// <remarks>
    /// The sweep has a fixed number of places. If each place stays taken for as long as a key waits, only about that many keys wait, and
    /// the sweep wakes keys at the rate at which they run. This node's queue stands for those of all nodes.
    /// </remarks>
    /// <param name="longestWait">How long keys of the service wait for a background slot on this node.</param>
    public static TimeSpan GetDelayedKeyPause(TimeSpan longestWait) => TimeSpan.FromSeconds(Math.Clamp(longestWait.TotalSeconds, 1, 10));

    /// <summary>
    /// Returns how overdue work must be before a node takes it over, which is also its polling interval: zero for the first node. Null if
    /// it leaves the work to others.
    /// </summary>
    public static TimeSpan? LateFor(string service, string node, MeshView view) =>
        PlaceOf(service, node, view) is { } place and <= MaxRank ? place * LatePerPlace : null;

    /// <summary>Whether a node is the first one that can do it.</summary>
    public static bool IsFirst(string service, string node, MeshView view) => PlaceOf(service, node, view) == 0;

    private static int? PlaceOf(string service, string node, MeshView view)
    {
        if (!view.Services.TryGetValue(service, out var known))
        {
            return null;
        }

        var (place, isThere) = (0, false);
        foreach (var member in known.Members.Where(member => member.Reachable && member.DeliversMailOf(service))) // nodes of 0.6.0 can't
        {
            isThere |= member.Name == node;
            place += string.CompareOrdinal(member.Name, node) < 0 ? 1 : 0;
        }

        return isThere ? place : null;
    }
}
