using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Routing;

namespace Mesh;

/// <summary>
/// Provides the state of this node and its cluster as immutable snapshots. All members are thread-safe, and none of them blocks.
/// </summary>
public interface IMeshState
{
    /// <summary>Gets this node's name, which stays the same across restarts.</summary>
    string NodeName { get; }

    /// <summary>Gets the id of the cluster that this node belongs to or is joining, or null if the node has not found a cluster.</summary>
    ClusterId? ClusterId { get; }

    /// <summary>Gets this node's current view of the cluster.</summary>
    MeshView View { get; }

    /// <summary>Gets the health of each other member, as this node sees it. Members that this node has no link to are included.</summary>
    ImmutableArray<PeerState> Peers { get; }

    /// <summary>Gets the nodes that this node excludes from routing for a service, because their requests keep failing.</summary>
    ImmutableArray<EjectedNode> Ejected { get; }

    /// <summary>
    /// Gets the factor by which this node has raised its failure detection thresholds because it is starved of CPU. The value is 1 for a
    /// healthy node.
    /// </summary>
    int Doubt { get; }

    /// <summary>Gets a value that indicates whether this node is leaving the cluster and accepts no new work.</summary>
    bool IsDraining { get; }

    /// <summary>
    /// Gets whether this node accepts requests, and the reasons if it does not. A ready node is a member, holds a lease, and is not
    /// leaving.
    /// </summary>
    Readiness Readiness { get; }

    /// <summary>Gets the active alarms. The array is empty when there are no problems.</summary>
    ImmutableArray<Alarm> Alarms { get; }

    /// <summary>
    /// Returns the ring digest that each member reports for a service, starting with this node. The result omits members that have not
    /// reported to this node in the last 2.5 seconds. In a cluster with more than <c>mesh.links.full-mesh</c> members, only neighbors
    /// report to this node.
    /// </summary>
    /// <param name="service">The name of the service.</param>
    ImmutableArray<RingDigest> DigestsOf(string service);

    /// <summary>Returns the settings that this node uses to route requests to a service, such as the routing policies.</summary>
    /// <param name="service">The name of the service. A service without settings on this node has the default settings.</param>
    ServiceDefinition DefinitionOf(string service);

    /// <summary>Explains which node would receive a request now, and why. Returns null if no member offers the service.</summary>
    /// <param name="service">The name of the service.</param>
    /// <param name="key">A valid key, or null for a request without a key.</param>
    RouteExplanation? Explain(string service, string? key);
}
