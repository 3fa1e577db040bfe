using System.Collections.Frozen;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The links of this node, as last published by the routing actor. Thread-safe.</summary>
internal sealed class PeerLinks
{
    private Link[] _active = [];
    private IReadOnlyDictionary<NodeIdentity, Link> _all = FrozenDictionary<NodeIdentity, Link>.Empty;

    /// <summary>The links that are kept connected.</summary>
    public Link[] Active
    {
        get => Volatile.Read(ref _active);
        set => Volatile.Write(ref _active, value);
    }

    /// <summary>The links to all members, whether they are kept connected or not.</summary>
    public IReadOnlyDictionary<NodeIdentity, Link> All
    {
        get => Volatile.Read(ref _all);
        set => Volatile.Write(ref _all, value);
    }

    /// <summary>Returns whether another node may stand in for a member; null if the member has no link.</summary>
    public bool? IsAbsent(NodeIdentity peer) => All.TryGetValue(peer, out var link) ? link.EnsureMonitored() && link.IsAbsent : null;

    /// <summary>Returns whether a member seems dead, which a link knows seconds before the cluster. Opens no connection.</summary>
    public bool IsLost(MeshMember member) => All.GetValueOrDefault(member.Identity) is { IsAbsent: true, Status.StandsAside: false };

    /// <summary>Returns whether any peer reports that work of a key must still end there.</summary>
    public bool IsHeld(string service, ulong position)
    {
        foreach (var link in Active)
        {
            if (link.Status.Holds(service, position))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Asks each voter whether it grants this node its lease; returns how many were asked.</summary>
    /// <param name="round">See <see cref="Membership.ReadConfirmations"/>.</param>
    public int AskVoters(long round)
    {
        var asked = 0;
        foreach (var link in Active)
        {
            asked += link.TryAskVoter(round) ? 1 : 0;
        }

        return asked;
    }
}
