namespace Mesh.Routing;

/// <summary>
/// Chooses the less loaded of two random healthy nodes, by peak EWMA of the reply times × requests in flight. Drawing two keeps
/// callers from all choosing the same idle node at once.
/// </summary>
internal sealed class LeastLoadedPolicy : IRoutePolicy
{
    public string Name => "least-loaded";

    public bool NeedsKey => false;

    public bool NeedsInFlight => true;

    public bool NeedsReplyTimes => true;

    public Route Choose(in RouteQuery query)
    {
        var usedPeerState = false;
        var one = MemberDraw.Next(query, 0, except: -1, ref usedPeerState);
        if (one < 0)
        {
            return RandomPolicy.FirstUntried(query);
        }

        var other = MemberDraw.Next(query, 1, except: one, ref usedPeerState);
        return new Route(other >= 0 && query.Prefers(other, one) ? other : one, RouteRule.LessLoaded, usedPeerState);
    }
}
