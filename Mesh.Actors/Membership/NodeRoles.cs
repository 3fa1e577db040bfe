using System.Collections.Immutable;
using Mesh.Membership;

namespace Mesh.Configuration;

/// <summary>
/// The Akka.NET roles that a node uses to announce its services and settings. Because these values are roles, membership and hash rings
/// come from the same gossip.
/// </summary>
internal static class NodeRoles
{
    /// <summary>The role of a voter. A majority of the voters is the cluster's quorum.</summary>
    public const string Voter = "voter";

    /// <summary>The prefix of the role for a service that the node offers. The node has one such role for each service.</summary>
    public const string ServicePrefix = "service:";

    /// <summary>
    /// The prefix of the role for a service that has an actor for each key. The service also has a <see cref="ServicePrefix"/> role.
    /// </summary>
    public const string KeyedPrefix = "keyed:";

    /// <summary>
    /// The prefix of the role for a keyed service with strict affinity. The service also has a <see cref="KeyedPrefix"/> role.
    /// </summary>
    public const string StrictPrefix = "strict:";

    /// <summary>The prefix of the role for the node's weight. A node without this role has weight 1.</summary>
    public const string WeightPrefix = "weight:";

    /// <summary>The prefix of the role for the port of the data plane.</summary>
    public const string DataPortPrefix = "data:";

    /// <summary>The prefix of the role for a service that has methods; in addition to its <see cref="ServicePrefix"/> role.</summary>
    internal const string TypedPrefix = "typed:";

    /// <summary>
    /// The prefix of the role for a service whose state is in a store; in addition to its <see cref="StrictPrefix"/> role.
    /// </summary>
    internal const string DurablePrefix = "durable:";

    /// <summary>
    /// The prefix of the role for a service whose messages and reminders the node delivers. A stateless service has this role without
    /// a <see cref="DurablePrefix"/> role.
    /// </summary>
    internal const string MailPrefix = "mail:";

    /// <summary>The prefix of the role for the store that the node's state is in.</summary>
    internal const string StorePrefix = "store:";

    /// <summary>
    /// The prefix of the role that a node with stored keys has: see <see cref="MeshMember.ReadLease"/>, in milliseconds.
    /// </summary>
    internal const string ReadLeasePrefix = "read-lease:";

    /// <summary>The role of a node with stored keys and <c>mesh.lease.confirm-reads</c>.</summary>
    internal const string ConfirmsReads = "confirm-reads:on";

    /// <summary>The prefix of the role with a durable service's name, a colon, and the version of its state's type.</summary>
    internal const string StatePrefix = "state-version:";

    /// <summary>The prefix of the role with a topic's name, a colon, and the name of a service that takes its events.</summary>
    internal const string EventsPrefix = "mesh-events:";

    /// <summary>The same, followed by a colon and the key that gets the events of all keys of the topic.</summary>
    internal const string AllEventsPrefix = "mesh-all-events:";

    /// <summary>The prefix of the role with the name of a topic that the node has declared transient.</summary>
    internal const string TransientTopicPrefix = "mesh-transient-topic:";

    /// <summary>The role of a node in replica mode, whose cluster has no voters.</summary>
    internal const string Replica = "mesh-mode:replica";

    /// <summary>The prefix of the role with <c>mesh.cluster.name</c>. A node without that setting has no such role.</summary>
    internal const string ClusterNamePrefix = "mesh-cluster:";

    /// <summary>The prefix of the role with the name of a replica's application.</summary>
    internal const string ApplicationPrefix = "mesh-application:";

    /// <summary>The prefix of a replica's role with a service's name, a colon, and a hash of the name of the service's class.</summary>
    internal const string ClassPrefix = "mesh-class:";

    /// <summary>
    /// The prefix of the role with a workflow's name, a colon, and <c>mesh.workflows.concurrent-starts</c>. Only nodes with limits have it.
    /// </summary>
    internal const string ConcurrentStartsPrefix = "mesh-concurrent-starts:";

    /// <summary>The prefix of the role for a schedule: see <see cref="ScheduleRoles"/>.</summary>
    internal const string SchedulePrefix = "mesh-schedule:";

    /// <summary>The prefix of the role that contains other roles: see <see cref="CompactRoles"/>.</summary>
    internal const string CompactPrefix = "mesh-compact:";

    /// <summary>The prefix of the role with the node's name.</summary>
    internal const string NamePrefix = "mesh-name:";

    private static readonly ImmutableArray<string> Prefixes =
    [
        StatePrefix, EventsPrefix, AllEventsPrefix, TransientTopicPrefix, ClusterNamePrefix, ApplicationPrefix, ClassPrefix,
        ServicePrefix, KeyedPrefix, StrictPrefix, TypedPrefix, DurablePrefix, MailPrefix, StorePrefix, ReadLeasePrefix,
        WeightPrefix, DataPortPrefix, ConcurrentStartsPrefix, SchedulePrefix, CompactPrefix, NamePrefix,
    ];

    /// <summary>Returns whether a role is reserved for Mesh.</summary>
    public static bool IsReserved(string role) =>
        role is Voter or ConfirmsReads or Replica || Prefixes.Any(prefix => role.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>
    /// Returns whether the node is a voter. Unless the voters were changed, a node is a voter if it is one of its own seeds or has no
    /// seeds. A node in replica mode is never a voter.
    /// </summary>
    public static bool IsVoter(NodeOptions node) =>
        !node.IsReplica && Voters.Of(node).Contains(Voters.AddressOf(node));

    /// <summary>Returns all roles of a node, in a fixed order.</summary>
    /// <param name="node">The node.</param>
    /// <param name="services">The names of the services that the node offers.</param>
    /// <param name="keyed">The names of the services that have an actor for each key.</param>
    /// <param name="strict">The names of the services that have strict affinity.</param>
    /// <param name="dataPort">The port that the node's data plane listens on, from 1 to 65,535.</param>
    public static ImmutableArray<string> Of(
        NodeOptions node,
        IEnumerable<string> services,
        IEnumerable<string> keyed,
        IEnumerable<string> strict,
        int dataPort) =>
    [
        DataPortPrefix + dataPort,
        .. node.Weight == 1 ? Array.Empty<string>() : [WeightPrefix + node.Weight],
        .. IsVoter(node) ? [Voter] : Array.Empty<string>(),
        .. node.IsReplica ? [Replica] : Array.Empty<string>(),
        .. services.Order(StringComparer.Ordinal).Select(service => ServicePrefix + service),
        .. keyed.Order(StringComparer.Ordinal).Select(service => KeyedPrefix + service),
        .. strict.Order(StringComparer.Ordinal).Select(service => StrictPrefix + service),
        .. node.Roles,
    ];
}
