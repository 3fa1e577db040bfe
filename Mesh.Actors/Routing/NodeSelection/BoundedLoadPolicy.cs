namespace Mesh.Routing;

/// <summary>
/// Consistent hashing with bounded loads: no node has more requests in flight than its fair share × the load factor, as this node
/// counts them. When the owner has no room, the first node on the key's preference list that has room is chosen.
/// </summary>
internal sealed class BoundedLoadPolicy : IRoutePolicy
{
    public string Name => "bounded-load";

    public bool NeedsKey => true;

    public bool NeedsInFlight => true;

    public Route Choose(in RouteQuery query)
    {
        var owner = query.Ring.OwnerAt(query.Position);
        return !query.Avoids(owner) && !query.WasTried(owner) && !query.IsTooNew(owner) && query.HasRoom(owner)
            ? new Route(owner, RouteRule.Owner)
            : PreferenceWalk.Choose(query, bounded: true);
    }
}
