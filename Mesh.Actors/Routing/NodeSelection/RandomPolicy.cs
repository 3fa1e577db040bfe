using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>Chooses a random healthy node, the same one again for the same number.</summary>
internal sealed class RandomPolicy : IRoutePolicy
{
    public string Name => "random";

    public bool NeedsKey => false;

    public Route Choose(in RouteQuery query)
    {
        var usedPeerState = false;
        var member = MemberDraw.Next(query, 0, except: -1, ref usedPeerState);
        return member < 0 ? FirstUntried(query) : new Route(member, RouteRule.Drawn, usedPeerState);
    }

    /// <summary>Chooses a random untried node, for when all nodes should be avoided.</summary>
    internal static Route FirstUntried(in RouteQuery query)
    {
        var first = SeededDraw.Index(query.Position ^ query.Conditions.Seed, 0, query.Peers.Length);
        for (var step = 0; step < query.Peers.Length; step++)
        {
            var member = (first + step) % query.Peers.Length;
            if (!query.WasTried(member))
            {
                return new Route(member, RouteRule.AllSuspect, UsedPeerState: true);
            }
        }

        return Route.None;
    }
}
