using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>A member of the cluster, as reported by Akka.NET gossip and the member's roles.</summary>
/// <param name="Name">The node's name. The name stays the same after a restart, so that the node gets its keys back.</param>
/// <param name="Node">The node's address and incarnation (<see cref="UniqueAddress.Uid"/>).</param>
/// <param name="Status">The member's status in the Akka.NET cluster.</param>
/// <param name="Reachable">False while at least one member that monitors this member cannot reach it.</param>
/// <param name="Roles">All Akka.NET roles of the member, sorted.</param>
/// <param name="Services">The services that the member offers (its <c>service:</c> roles), sorted.</param>
/// <param name="Weight">The member's share of each hash ring relative to other members, from 1 to 100.</param>
/// <param name="DataPort">The port of the member's data plane, on the host of <paramref name="Node"/>.</param>
/// <param name="Voter">Whether the member is a voter. The voters are the configured seeds until an operator changes the voters.</param>
/// <param name="AppVersion">The version of the node's application.</param>
public sealed record MeshMember(
    string Name,
    UniqueAddress Node,
    MemberStatus Status,
    bool Reachable,
    ImmutableArray<string> Roles,
    ImmutableArray<string> Services,
    int Weight,
    int DataPort,
    bool Voter,
    string AppVersion)
{
    /// <summary>The address of the node's control plane.</summary>
    public Address Address => Node.Address;

    /// <summary>Returns whether the member hosts the service as a keyed service, which has an actor or state for each key.</summary>
    public bool KeepsStateOf(string service) => RolesAfter(NodeRoles.KeyedPrefix).Contains(service);

    /// <summary>Returns whether the member hosts the service with strict affinity.</summary>
    public bool IsStrictFor(string service) => RolesAfter(NodeRoles.StrictPrefix).Contains(service);

    /// <summary>Whether that service is typed on this member: it has a contract with methods, instead of taking bytes.</summary>
    internal bool HasMethodsOf(string service) => RolesAfter(NodeRoles.TypedPrefix).Contains(service);

    /// <summary>Whether this member keeps the state of that service's keys in a store.</summary>
    internal bool StoresStateOf(string service) => RolesAfter(NodeRoles.DurablePrefix).Contains(service);

    /// <summary>Whether this member delivers the messages and reminders of that service's keys.</summary>
    internal bool DeliversMailOf(string service) => RolesAfter(NodeRoles.MailPrefix).Contains(service);

    /// <summary>Whether this member keeps the state of any service in a store.</summary>
    internal bool StoresState => !RolesAfter(NodeRoles.DurablePrefix).Values.IsEmpty;

    /// <summary>Whether this member delivers the stored messages and reminders of any service.</summary>
    internal bool DeliversMail => !RolesAfter(NodeRoles.MailPrefix).Values.IsEmpty;

    /// <summary>The services whose state or messages this member keeps in a store.</summary>
    internal IEnumerable<string> StoredServices => Services.Where(service => StoresStateOf(service) || DeliversMailOf(service));

    /// <summary>The version of that service's state on this member; null if it has none.</summary>
    internal string? StateVersionOf(string service) => RolesAfter(NodeRoles.StatePrefix).Find(service);

    /// <summary>Identifies its store: equal on nodes that share one. Null if its state is in memory.</summary>
    internal string? Store => FindRole(NodeRoles.StorePrefix);

    /// <summary>The duration of its <see cref="Membership.ReadLease"/>; null if it has none.</summary>
    internal TimeSpan? ReadLease => MemberRoles.ReadLeaseOf(Roles);

    /// <summary>Whether it has voters confirm its claims and its reads from memory.</summary>
    internal bool ConfirmsReads => HasRole(NodeRoles.ConfirmsReads);

    /// <summary>Whether the member runs in replica mode.</summary>
    internal bool IsReplica => HasRole(NodeRoles.Replica);

    /// <summary>Returns how many starts of a workflow the member takes at a time; null if it does not pace that service.</summary>
    internal int? FindConcurrentStarts(string service) => MemberRoles.FindConcurrentStarts(Roles, service);

    /// <summary>The member's <c>mesh.cluster.name</c>; null if it has none.</summary>
    internal string? ClusterName => FindRole(NodeRoles.ClusterNamePrefix);

    /// <summary>The name of the member's application; null if the member has seeds.</summary>
    internal string? Application => FindRole(NodeRoles.ApplicationPrefix);

    /// <summary>A number that is different for each start of the node.</summary>
    public int Incarnation => Node.Uid;

    /// <summary>The node's name and incarnation.</summary>
    internal NodeIdentity Identity => new(Name, Incarnation);

    /// <inheritdoc cref="RoleIndex.After"/>
    internal RoleIndex RolesAfter(string prefix) => RoleIndex.Get(Roles).After(prefix);

    private bool HasRole(string role) => RoleIndex.Get(Roles).Contains(role);

    private string? FindRole(string prefix) => RolesAfter(prefix).Values is [var first, ..] ? first : null;
}
