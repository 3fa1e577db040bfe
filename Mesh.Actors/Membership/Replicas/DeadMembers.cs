using Akka.Cluster;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Finds the replicas that have been unreachable for 15 s, and have neither answered pings nor written their rows. Not thread-safe.</summary>
/// <remarks>
/// Akka's resolver starts its wait again whenever any member becomes unreachable or reachable, so one flapping member can keep a dead one in
/// the cluster. This rule has a separate time for each member. It is slower than the resolver, which still decides when nothing flaps.
/// </remarks>
/// <param name="stableAfter">How long the resolver waits.</param>
/// <param name="isSuspect">Whether a member fails to answer this node's pings. A starved replica answers them, but cannot write its row.</param>
internal sealed class DeadMembers(TimeSpan stableAfter, Func<MeshMember, bool> isSuspect)
{
    /// <summary>How many members apply the rule. One could be flapping itself, and decisions of all members would flood the gossip.</summary>
    private const int Judges = 3;

    private readonly HashSet<NodeIdentity> _reported = [];
    private Dictionary<NodeIdentity, TimeSpan> _unreachableSince = [];

    /// <summary>How long a member must have been unreachable, and how old its row must be.</summary>
    public TimeSpan Limit { get; } = 2 * stableAfter > NodeListing.RecentFor ? 2 * stableAfter : NodeListing.RecentFor;

    /// <summary>Returns the members that this node must mark as Down now, each of them once.</summary>
    /// <param name="view">This node's view.</param>
    /// <param name="listing">The node table; null if it has not been read recently.</param>
    /// <param name="now">The current time, as monotonic time.</param>
    public IReadOnlyList<MeshMember> Find(MeshView view, NodeListing? listing, TimeSpan now)
    {
        MeshMember[] unreachable =
        [
            .. view.Members.Where(member => member is { Reachable: false, Status: not (MemberStatus.Down or MemberStatus.Exiting) }).Where(isSuspect),
        ];
        _unreachableSince = unreachable.ToDictionary(member => member.Identity, member => _unreachableSince.GetValueOrDefault(member.Identity, now));
        _reported.IntersectWith(_unreachableSince.Keys);

        // After an outage of the database, all rows look old until their nodes have had time to write them.
        if (unreachable.Length == 0 || listing is null || listing.ReadableFor < Limit || !IsJudge(view))
        {
            return [];
        }

        var running = listing.Rows.Where(row => row.Age < Limit).Select(row => row.Id).ToHashSet();
        MeshMember[] dead =
        [
            .. unreachable
                .Where(member => now - _unreachableSince[member.Identity] >= Limit)
                .Where(member => !running.Contains(member.Identity.ToString()) && !_reported.Contains(member.Identity)),
        ];
        _reported.UnionWith(dead.Select(member => member.Identity));
        return dead;
    }

    private static bool IsJudge(MeshView view) => view.Members
        .Where(member => member is { Reachable: true, Status: MemberStatus.Up })
        .Take(Judges)
        .Any(member => member.Node == view.Self?.Node);
}
