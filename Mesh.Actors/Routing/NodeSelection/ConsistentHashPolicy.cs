namespace Mesh.Routing;

/// <summary>
/// Chooses the key's owner; while that is suspect, the next healthy node on the key's preference list, so that a pause moves no
/// key. When all nodes are suspect, this node is more likely to be wrong, and the order of the list applies.
/// </summary>
internal sealed class ConsistentHashPolicy : IRoutePolicy
{
    public string Name => "consistent-hash";

    public bool NeedsKey => true;

    public Route Choose(in RouteQuery query)
    {
        var owner = query.Ring.OwnerAt(query.Position);
        return !query.Avoids(owner) && !query.WasTried(owner) && !query.IsTooNew(owner)
            ? new Route(owner, RouteRule.Owner)
            : PreferenceWalk.Choose(query, bounded: false);
    }
}
