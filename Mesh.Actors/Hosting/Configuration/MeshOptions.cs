using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Transport;
using Mesh.TypedServices;
using Mesh.Upstreams;

namespace Mesh.Configuration;

/// <summary>All settings of the <c>mesh</c> section. The defaults are in <c>hocon/reference.conf</c> only.</summary>
/// <param name="Node">This node's name, addresses and roles.</param>
/// <param name="Formation">How the node joins or forms a cluster.</param>
/// <param name="Ring">How rings are built; must be the same on all nodes.</param>
/// <param name="Requests">Deadlines and limits of requests.</param>
/// <param name="Links">The data plane's connections.</param>
/// <param name="Detection">When a peer is suspect.</param>
/// <param name="Lease">How long a lease granted by the voters lasts, and when a node without one ends.</param>
/// <param name="Ejection">When routes avoid a node that keeps failing.</param>
/// <param name="Pbm">Where the pbm host listens.</param>
/// <param name="ServiceDefaults">The settings of a service that its own section does not override; the name is empty.</param>
/// <param name="Services">The services that have a section, by name.</param>
public sealed record MeshOptions(
    NodeOptions Node,
    FormationOptions Formation,
    RingOptions Ring,
    RequestLimits Requests,
    LinkOptions Links,
    DetectionOptions Detection,
    LeaseOptions Lease,
    EjectionOptions Ejection,
    PbmOptions Pbm,
    ServiceDefinition ServiceDefaults,
    ImmutableArray<ServiceDefinition> Services)
{
    /// <summary>How long request ids are remembered, and in how much memory.</summary>
    public required DedupOptions Dedup { get; init; }

    /// <summary>How many routing decisions are recorded; 0 for none.</summary>
    public required int Decisions { get; init; }

    /// <summary>The certificates by which nodes authenticate each other.</summary>
    public required TlsOptions Tls { get; init; }

    /// <summary>
    /// The deployment's own serializers that may read messages from other nodes, as "Namespace.Class, Assembly".
    /// </summary>
    public required ImmutableArray<string> Serializers { get; init; }

    /// <summary>How a node drains before it leaves.</summary>
    public required DrainOptions Drain { get; init; }

    /// <summary>How many log lines <c>pbm log</c> can show, and the format of the log.</summary>
    public required LogOptions Log { get; init; }

    /// <summary>Where the audit log is written.</summary>
    public required AuditOptions Audit { get; init; }

    /// <summary>How requests to upstreams are forwarded.</summary>
    public required HttpOptions Http { get; init; }

    /// <summary>Where the state of typed services is.</summary>
    internal StateOptions State { get; init; } = StateOptions.InMemory;

    /// <summary>How JSON has the types of contracts and state.</summary>
    internal JsonSerializerOptions Json { get; init; } = ContractJson.Options;

    /// <summary>See <see cref="StoreConnection.Id"/>.</summary>
    internal string? StoreId { get; init; }

    /// <summary>The topics whose events this node's services take.</summary>
    internal ImmutableArray<Subscription> Subscriptions { get; init; } = [];

    /// <summary>Whether stored reminders wait until a start without this.</summary>
    internal bool HoldsReminders { get; init; }

    /// <summary>The upstreams that have a section, by name.</summary>
    internal ImmutableArray<UpstreamSection> Upstreams { get; init; } = [];

    /// <summary>The callers that have tokens, by name.</summary>
    internal ImmutableArray<TokenDefinition> Tokens { get; init; } = [];

    /// <summary>The settings that must be equal on two nodes, so that their rings agree and gossip reaches both.</summary>
    internal string Shared => string.Create(
        CultureInfo.InvariantCulture,
        $"mesh.ring.points-per-weight = {Ring.PointsPerWeight}, mesh.links.full-mesh = {Links.FullMesh}");

    /// <summary>The settings of the data plane.</summary>
    internal DataPlaneOptions DataPlane => new(Node, Links, Detection, Lease, Requests);

    /// <summary>The settings for routes to upstreams.</summary>
    internal UpstreamRoutingOptions UpstreamRouting => new(Http, Node.Zone, Ring.PointsPerWeight, Detection, Ejection, Requests.Retry);

    /// <summary>Finds the definition of a service by name; returns the defaults for one without a section.</summary>
    public ServiceDefinition DefinitionOf(string service) =>
        Services.FirstOrDefault(definition => definition.Name == service) ?? ServiceDefaults with { Name = service };

    /// <summary>Adds the services that were registered in code; the settings of their sections apply.</summary>
    internal MeshOptions WithServices(IReadOnlyDictionary<string, Type> added) => this with
    {
        Services =
        [
            .. Services.Where(definition => !added.ContainsKey(definition.Name)),
            .. added.Select(service => DefinitionOf(service.Key) with { Type = service.Value }),
        ],
    };
}
