namespace Mesh.Routing;

/// <summary>Chooses the node for a request. Pure: without I/O or a clock of its own. Selected by name for each service.</summary>
internal interface IRoutePolicy
{
    /// <summary>The name used in configuration.</summary>
    string Name { get; }

    /// <summary>Whether it chooses by the key; otherwise it spreads requests without a key.</summary>
    bool NeedsKey { get; }

    /// <summary>Whether it uses the number of requests in flight to each node.</summary>
    bool NeedsInFlight => false;

    /// <summary>Whether it uses the reply times of each node.</summary>
    bool NeedsReplyTimes => false;

    /// <summary>Chooses the node for a request.</summary>
    Route Choose(in RouteQuery query);
}
