using Akka.Cluster;

namespace Mesh.Membership;

/// <summary>Postpones the decision about a network partition a few times, while unreachable replicas still run. Not thread-safe.</summary>
/// <remarks>
/// The resolver knows only heartbeats, and TCP doubles the pause between their retransmissions. A partition of 8 s keeps connections silent
/// for about 14 s, and a second partition can extend that to 28 s. The resolver would then remove members although the network works again.
/// A connection that is silent for 30 s is replaced, so the delay lasts beyond that. No answer depends on the removal in replica mode, and
/// the removal of a crashed node is not delayed.
/// </remarks>
/// <param name="stableAfter">How long a new resolver waits before it decides.</param>
/// <param name="safeguards">Only tests switch safeguards off.</param>
internal sealed class RemovalDelay(TimeSpan stableAfter, Safeguards safeguards)
{
    private const int MaxPostponements = 4;

    private TimeSpan? _postponedAt;
    private int _postponements;

    /// <summary>Returns whether an unreachable member is known to be running.</summary>
    /// <param name="listing">The node table. Nodes write their rows every second only while they name different leaders.</param>
    /// <param name="unreachable">The members that the cluster reports as unreachable.</param>
    /// <param name="hasSeenGossip">Returns whether a member has seen the latest gossip, which reports it as unreachable.</param>
    public static bool IsAnyRunning(NodeListing listing, IEnumerable<MeshMember> unreachable, Func<MeshMember, bool> hasSeenGossip)
    {
        var live = listing.Replicas.Where(NodeListing.IsLive).Select(row => row.Id).ToHashSet();
        return unreachable
            .Where(member => member.Status is not (MemberStatus.Down or MemberStatus.Exiting))
            .Any(member => hasSeenGossip(member) || live.Contains(member.Identity.ToString()));
    }

    /// <summary>Called before the resolver removes running members. Returns false if the decision was postponed too often.</summary>
    /// <param name="now">The current time, as monotonic time.</param>
    public bool TryPostpone(TimeSpan now)
    {
        // The next decision about the same partition follows after stableAfter and at most one tick of the resolver, which is a second.
        var isSamePartition = now - _postponedAt < (2 * stableAfter) + TimeSpan.FromSeconds(1);
        _postponements = isSamePartition ? _postponements : 0;
        if (_postponements == MaxPostponements || !safeguards.IsOn(Safeguard.WaitForRunningMembers))
        {
            return false;
        }

        _postponedAt = now;
        _postponements++;
        return true;
    }
}
