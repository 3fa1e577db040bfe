using Akka.Cluster;

namespace Mesh.Membership;

/// <summary>Finds a member that has never learned of this replica's join. Not thread-safe.</summary>
/// <remarks>
/// Akka promotes a node once all full members have seen it, and does not wait for other joiners. If the last full member stops before it
/// has told those joiners, they answer this node's heartbeats, but ignore its gossip forever.
/// </remarks>
/// <param name="hasSeenGossip">Whether a member has seen this node's latest gossip, and therefore knows this node.</param>
/// <param name="isSuspect">Whether this node misses a member's heartbeats.</param>
internal sealed class JoinConfirmation(Func<MeshMember, bool> hasSeenGossip, Func<MeshMember, bool> isSuspect)
{
    private readonly HashSet<UniqueAddress> _watched = []; // the members of all views until this node was Up
    private readonly HashSet<UniqueAddress> _unconfirmed = []; // those of them that have never seen this node's gossip
    private HashSet<UniqueAddress>? _firstFullMembers;
    private bool _hasBeenUp;

    /// <summary>Records a member's view, and returns a responsive member that may not know this node, and that no full member will tell.</summary>
    public MeshMember? FindUnawareMember(MeshView view)
    {
        if (_hasBeenUp && _unconfirmed.Count == 0)
        {
            return null;
        }

        MeshMember[] others = [.. view.Members.Where(member => member.Node != view.Self?.Node)];
        if (!_hasBeenUp)
        {
            _unconfirmed.UnionWith(others.Select(member => member.Node).Where(_watched.Add));
            _firstFullMembers ??= [.. others.Where(member => member.Status == MemberStatus.Up).Select(member => member.Node)];
            _hasBeenUp = view.Self?.Status == MemberStatus.Up;
        }

        _unconfirmed.IntersectWith(others.Where(member => !hasSeenGossip(member)).Select(member => member.Node));

        // While an older member can spread the news, a missing confirmation only shows that gossip is slow.
        MeshMember[] responsive = [.. others.Where(IsResponsive)];
        var hasWitness = responsive.Any(member => _firstFullMembers!.Contains(member.Node) && !_unconfirmed.Contains(member.Node));
        return _hasBeenUp && !hasWitness ? responsive.FirstOrDefault(member => _unconfirmed.Contains(member.Node)) : null;
    }

    private bool IsResponsive(MeshMember member) =>
        member is { Reachable: true, Status: MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up } && !isSuspect(member);
}
