using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Background;
using Mesh.FailureDetection;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Transport;
using Mesh.TypedServices;

namespace Mesh.Configuration;

/// <summary>
/// The settings of the <c>mesh</c> configuration section. <c>hocon/reference.conf</c> defines and documents the defaults.
/// </summary>
/// <param name="Node">This node's name, addresses and roles.</param>
/// <param name="Formation">How the node joins or forms a cluster.</param>
/// <param name="Ring">How hash rings are built. These settings must be the same on all nodes.</param>
/// <param name="Requests">The deadlines and limits of requests.</param>
/// <param name="Links">The settings of the connections that carry requests between nodes (the data plane).</param>
/// <param name="Detection">The failure detection settings.</param>
/// <param name="Lease">How long a lease from the voters lasts, and when a node without a lease exits.</param>
/// <param name="Ejection">When routing avoids a node that keeps failing requests.</param>
/// <param name="Pbm">The address and port on which the node accepts <c>pbm</c> connections.</param>
/// <param name="ServiceDefaults">The default settings of services. The name of this definition is empty.</param>
/// <param name="Services">The services that have a configuration section, sorted by name.</param>
internal sealed record MeshOptions(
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
    /// <summary>The time and memory limits for deduplication by request ID.</summary>
    public required DedupOptions Dedup { get; init; }

    /// <summary>The number of routing decisions that the node records. A value of 0 disables recording.</summary>
    public required int Decisions { get; init; }

    /// <summary>The certificates that nodes use to authenticate each other.</summary>
    public required TlsOptions Tls { get; init; }

    /// <summary>
    /// The additional Akka.NET serializers that are allowed to read messages from other nodes, each as "Namespace.Class, Assembly".
    /// </summary>
    public required ImmutableArray<string> Serializers { get; init; }

    /// <summary>How the node drains (finishes its work) before it leaves the cluster.</summary>
    public required DrainOptions Drain { get; init; }

    /// <summary>The log's level and format, and the number of lines that the node keeps for <c>pbm log</c>.</summary>
    public required LogOptions Log { get; init; }

    /// <summary>Where the audit log is written.</summary>
    public required AuditOptions Audit { get; init; }

    /// <summary>The configured settings of stateful keys. The container has the complete <see cref="KeySettings"/>.</summary>
    public required KeySettings Keys { get; init; }

    /// <summary>Where the state of typed services is.</summary>
    internal StateOptions State { get; init; } = StateOptions.InMemory;

    /// <summary>Whether the node uses the <see cref="DatabaseAuthority"/> (<c>mesh.cluster.postgres</c>).</summary>
    internal bool ComparesReads { get; init; }

    /// <summary>The keys of the ports that the node replaces with free ports if they are in use.</summary>
    internal ImmutableArray<string> FlexiblePorts { get; init; } = [];

    /// <summary>How JSON has the types of contracts and state.</summary>
    internal JsonSerializerOptions Json { get; init; } = ContractJson.Options;

    /// <summary>See <see cref="StoreConnection.Id"/>.</summary>
    internal string? StoreId { get; init; }

    /// <summary>The name of the host's application; null if it is not known.</summary>
    internal string? ApplicationName { get; init; }

    /// <summary>The topics whose events this node's services take.</summary>
    internal ImmutableArray<Subscription> Subscriptions { get; init; } = [];

    /// <summary>The names of the topics that this node has declared transient.</summary>
    internal ImmutableArray<string> TransientTopics { get; init; } = [];

    /// <summary>The schedules that the node's code has added, by name.</summary>
    internal ImmutableSortedDictionary<string, ScheduleDefinition> Schedules { get; init; } =
        ImmutableSortedDictionary<string, ScheduleDefinition>.Empty;

    /// <summary>Whether the application calls <c>ConfigureAkka</c>.</summary>
    internal bool HasApplicationActors { get; init; }

    internal StandAsideOptions StandAside { get; init; } = new();

    /// <summary>The value of <c>mesh.workflows.concurrent-starts</c>.</summary>
    internal int ConcurrentStarts { get; init; }

    /// <summary>The callers that have tokens, by name.</summary>
    internal ImmutableArray<TokenDefinition> Tokens { get; init; } = [];

    /// <summary>The settings that must be equal on two nodes, so that their rings agree and gossip reaches both.</summary>
    internal string Shared => string.Create(
        CultureInfo.InvariantCulture,
        $"mesh.ring.points-per-weight = {Ring.PointsPerWeight}, mesh.links.full-mesh = {Links.FullMesh}");

    /// <summary>The settings of the data plane.</summary>
    internal DataPlaneOptions DataPlane => new(Node, Links, Detection, Lease, Requests);

    /// <summary>
    /// Returns the definition of a service. If the service has no configuration section, the definition has the default settings.
    /// </summary>
    public ServiceDefinition DefinitionOf(string service)
    {
        var found = Services.FirstOrDefault(definition => definition.Name == service) ?? ServiceDefaults with { Name = service };

        // Publishers and listeners must meet at a topic key's owner, whatever the defaults of their nodes are.
        return service == TopicKey.TransientService
            ? found with { Policy = ServiceDefinitionReader.OwnerPolicy, Affinity = Affinity.Preferred, SlowStart = default, Hedge = false }
            : found;
    }

    /// <summary>Adds the services that were registered in code; the settings of their sections apply.</summary>
    internal MeshOptions WithServices(IReadOnlyDictionary<string, Type> added) => this with
    {
        Services =
        [
            .. Services.Where(definition => !added.ContainsKey(definition.Name)),
            .. added.Select(service => DefinitionOf(service.Key) with { Type = service.Value }),
        ],
    };

    /// <summary>The value types of each service's collections, in the order of the collections' names.</summary>
    internal ImmutableDictionary<string, Type[]> EntryTypes { get; init; } = ImmutableDictionary<string, Type[]>.Empty;
}
