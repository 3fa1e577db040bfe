using Mesh.Membership;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>Routes requests under strict affinity: to the key's owner, or to the node that stands in for it. Pure.</summary>
internal static class StrictRoute
{
    private const int OnStack = 64;

    /// <summary>Chooses the node, and whether the request must wait on this one until the owner is healthy.</summary>
    /// <param name="ring">The service's ring.</param>
    /// <param name="peers">The ring's members, index for index.</param>
    /// <param name="position">The key's position.</param>
    /// <param name="isDurable">Whether the keys' state is in a store: then other nodes can stand in for a silent owner.</param>
    public static Route Choose(Ring ring, ReadOnlySpan<IPeer> peers, ulong position, bool isDurable)
    {
        var owner = ring.OwnerAt(position);
        var standsAside = peers[owner].Status.StandsAside;
        if (!standsAside && !peers[owner].IsSuspect)
        {
            return new Route(owner, RouteRule.Owner);
        }

        if (isDurable && (standsAside || peers[owner].IsAbsent) && StandInFor(ring, peers, position, standsAside) is { } next)
        {
            return new Route(next, RouteRule.StandIn);
        }

        // An owner that stands aside still serves the keys that no other replica can take.
        return new Route(owner, standsAside ? RouteRule.Owner : RouteRule.AwaitsOwner);
    }

    private static int? StandInFor(Ring ring, ReadOnlySpan<IPeer> peers, ulong position, bool ownerStandsAside)
    {
        var list = peers.Length <= OnStack ? stackalloc int[OnStack] : new int[peers.Length];
        foreach (var member in list[..ring.PreferenceListAt(position, list[..peers.Length])])
        {
            // While the owner stands aside, all nodes must choose the same stand-in. A second one would discard the first one's running calls.
            var peer = peers[member];
            if (peer.CanStandIn && (ownerStandsAside ? !peer.IsAbsent : peer is { IsSuspect: false, IsDraining: false }))
            {
                return member;
            }
        }

        return null;
    }
}
