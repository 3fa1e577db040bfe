using System.Collections.Frozen;
using Mesh.Configuration;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Telemetry;
using Mesh.Transport;

namespace Mesh.Routing;

/// <summary>The routes to all services: an immutable value, replaced when membership or links change.</summary>
/// <param name="Services">The services that some member offers, by name.</param>
/// <param name="IsInCluster">Whether this node is a member; if not, a missing service means nothing.</param>
internal sealed record RouteTable(FrozenDictionary<string, ServiceRoutes> Services, bool IsInCluster)
{
    public static RouteTable Empty { get; } = new(FrozenDictionary<string, ServiceRoutes>.Empty, IsInCluster: false);

    /// <summary>The cluster as it was when the routes were built.</summary>
    public MeshView? View { get; init; }

    /// <summary>Whether a service without routes may soon have some: callers take "unknown" as final.</summary>
    public bool MaySoonOffer(string service) => View?.IsUnknown(service) == false;

    /// <summary>Returns the node to which a call of a strict key would be sent; null if there is none, or if the call would wait.</summary>
    public IPeer? FindServer(string service, string key) =>
        Services.GetValueOrDefault(service) is { IsStrict: true, Peers.Length: > 0 } routes
        && routes.Choose(key, Ring.PositionOf(key), []) is { Rule: not RouteRule.AwaitsOwner } route
            ? routes.Peers[route.Member]
            : null;

    /// <summary>Whether a key is strict, and its owner drains.</summary>
    public bool IsOwnerDraining(string service, string key) =>
        Services.GetValueOrDefault(service) is { IsStrict: true, Peers.Length: > 0 } routes
        && routes.Peers[routes.Ring.OwnerAt(Ring.PositionOf(key))].IsDraining;
}

/// <summary>One service's ring with its peers, index for index, and the policies that choose among them.</summary>
internal sealed record ServiceRoutes(ServiceView Service, IPeer[] Peers, ServiceDefinition Definition)
{
    private readonly IRoutePolicy _keyed = RoutePolicies.Named(Definition.Policy);
    private readonly IRoutePolicy _keyless = RoutePolicies.Named(Definition.KeylessPolicy);
    private readonly int _self = Array.FindIndex(Peers, peer => peer is IRowReadingPeer); // -1 if this node does not offer the service

    public Ring Ring => Service.Ring;

    /// <summary>Identifies these routes in the decision log; set when the table is published.</summary>
    public int Epoch { get; set; }

    /// <summary>Whether the decision log has the epoch.</summary>
    public bool IsLogged { get; set; }

    /// <summary>Counts the requests to the service; set when the table is published.</summary>
    public ServiceCalls? Calls { get; set; }

    /// <summary>What routes consider besides the ring and suspicion.</summary>
    public RouteConditions Conditions { get; init; } = RouteConditions.None;

    /// <summary>Whether the service keeps an actor for each key.</summary>
    public bool KeepsState { get; } = Service.Members.Any(member => member.KeepsStateOf(Service.Name));

    /// <summary>Whether a key is served only by its owner; one member that declares this is enough.</summary>
    public bool IsStrict { get; } = Service.Members.Any(member => member.IsStrictFor(Service.Name));

    /// <summary>
    /// Whether the service's state and its replies are stored together: then a request that is sent again takes effect once.
    /// </summary>
    public bool IsDurable { get; } = Service.Members.Any(member => member.StoresStateOf(Service.Name));

    /// <summary>Whether a request with that key, or without one, may only go to the key's owner.</summary>
    public bool IsStrictFor(string? key) => IsStrict && key is not null;

    /// <summary>Whether another node may take the request when one is overloaded.</summary>
    public bool Spills(string? key) => key is null || (Definition.Policy == "bounded-load" && !IsStrict);

    /// <summary>
    /// Whether two nodes may briefly serve the same key without harm: true for handlers with preferred affinity.
    /// </summary>
    public bool UsesSlowStart => !KeepsState && !IsStrict;

    /// <summary>The definition's load factor; the default is higher where moving a key costs its actor's state.</summary>
    public double LoadFactor => Definition.LoadFactor ?? (KeepsState ? 1.5 : 1.25);

    public IRoutePolicy PolicyFor(string? key) => key is null ? _keyless : _keyed;

    /// <summary>Whether requests that wait for a peer should go elsewhere if they can.</summary>
    public bool Avoids(ICandidate peer)
    {
        var query = Query(0, []);
        var member = Array.IndexOf(Peers, peer);
        return member >= 0 && query.Avoids(member) && query.WithFailOpen().Avoids(member);
    }

    /// <summary>The load of a member; null when it is not measured.</summary>
    public ServiceLoad? LoadOf(int member) => Conditions.Loads.IsEmpty ? null : Conditions.Loads[member];

    /// <summary>Chooses the node for a request.</summary>
    public Route Choose(string? key, ulong position, ReadOnlySpan<string> tried) => IsStrictFor(key)
        ? StrictRoute.Choose(Ring, Peers, position, IsDurable)
        : PolicyFor(key).Choose(Query(position, tried));

    /// <summary>Returns the <see cref="NodeTag"/> of the node that runs a key's messages; none unless the service is stateless.</summary>
    public uint FindMailboxOwner(string key) => KeepsState || Peers.Length == 0
        ? NodeTag.None
        : NodeTag.Of(Peers[StrictRoute.Choose(Ring, Peers, Ring.PositionOf(key), isDurable: true).Member].Name);

    /// <summary>The route to the node with a <see cref="NodeTag"/>; null if it is not on the ring, was tried, or the key is strict.</summary>
    public Route? Pinned(string? key, uint node, ReadOnlySpan<string> tried) =>
        !IsStrictFor(key) && Array.FindIndex(Peers, peer => NodeTag.Of(peer.Name) == node) is >= 0 and var member
        && !tried.Contains(Peers[member].Name)
            ? new Route(member, RouteRule.Pinned)
            : null;

    /// <summary>Returns the route of a read that this node answers from the key's row; null if the read goes to the key's owner.</summary>
    /// <remarks>The owner itself keeps the key in memory, and has no hop to save.</remarks>
    public Route? FindRowRead(ulong position) =>
        FindLocalPeerUnlessOwner(position)?.CanReadRows(Service.Name) == true ? new Route(_self, RouteRule.RowRead) : null;

    /// <inheritdoc cref="IRowReadingPeer.DescribeReads"/>
    public string? DescribeReads(ulong position) => FindLocalPeerUnlessOwner(position)?.DescribeReads(Service.Name);

    /// <summary>Chooses the node for a request whose decision is recorded.</summary>
    /// <param name="key">The request's key, or null.</param>
    /// <param name="position">The key's position, or a number that varies.</param>
    /// <param name="tried">Names of the nodes that must not get the request again.</param>
    /// <param name="snapshot">The state that the choice depends on, if it is marked <see cref="Route.UsedPeerState"/>: the same state gives
    /// the same choice. Empty on rings of more than <see cref="CandidateSnapshot.MaxMembers"/> members.</param>
    public Route Choose(string? key, ulong position, ReadOnlySpan<string> tried, out CandidateSnapshot snapshot)
    {
        snapshot = default;
        if (IsStrictFor(key))
        {
            return StrictRoute.Choose(Ring, Peers, position, IsDurable);
        }

        var policy = PolicyFor(key);
        var query = Query(position, tried);
        var route = policy.Choose(query);
        if (route.UsedPeerState && Peers.Length <= CandidateSnapshot.MaxMembers)
        {
            snapshot = query.TakeSnapshot(policy.NeedsInFlight);
            route = policy.Choose(query with { Snapshot = new(in snapshot) }) with { UsedPeerState = true };
        }

        return route;
    }

    /// <summary>The measurements that these policies need, and the ejection of nodes of a service that keeps no state.</summary>
    public LoadNeeds LoadNeeds(EjectionOptions ejection) => new(
        _keyed.NeedsInFlight || _keyless.NeedsInFlight,
        _keyed.NeedsReplyTimes || _keyless.NeedsReplyTimes,
        ejection.Enabled && UsesSlowStart);

    /// <summary>The input of the policies.</summary>
    public RouteQuery Query(ulong position, ReadOnlySpan<string> tried) =>
        new(Ring, Peers, position, tried, KeepsState, Conditions);

    private IRowReadingPeer? FindLocalPeerUnlessOwner(ulong position) =>
        IsDurable && _self >= 0 && Ring.OwnerAt(position) != _self ? (IRowReadingPeer)Peers[_self] : null;
}
