using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Cluster;

namespace Mesh.Membership;

/// <summary>An immutable snapshot of the cluster as this node sees it. The node creates a new view when membership changes.</summary>
/// <param name="Version">The sequence number of the view on this node, for display. Do not compare versions from different nodes.</param>
/// <param name="Self">This node, or null before it has joined.</param>
/// <param name="Members">All members, sorted by name.</param>
/// <param name="Leader">The address of the Akka.NET cluster leader, or null while there is no leader.</param>
/// <param name="Services">One entry for each service that at least one member offers.</param>
public sealed record MeshView(
    long Version,
    MeshMember? Self,
    ImmutableArray<MeshMember> Members,
    Akka.Actor.Address? Leader,
    FrozenDictionary<string, ServiceView> Services)
{
    /// <summary>The view of a node that has not joined a cluster yet.</summary>
    public static MeshView Empty { get; } =
        new(0, null, [], null, FrozenDictionary<string, ServiceView>.Empty);

    /// <summary>
    /// Whether no member offers a service. One that is joining or leaving counts, though it is on no ring; and a node that is itself
    /// leaving can't know, because it no longer sees nodes join.
    /// </summary>
    internal bool IsUnknown(string service) =>
        Self is { Status: MemberStatus.Up or MemberStatus.WeaklyUp } && !Members.Any(member => member.Services.Contains(service));
}

/// <summary>This node's view of one service.</summary>
/// <param name="Name">The service's name.</param>
/// <param name="Ring">The hash ring of the members that offer the service.</param>
/// <param name="RingVersion">
/// The sequence number of the service's ring on this node, for display. Do not compare versions from different nodes.
/// </param>
/// <param name="Members">The members on the ring, in the same order as the ring's own list of members.</param>
public sealed record ServiceView(string Name, Ring Ring, long RingVersion, ImmutableArray<MeshMember> Members);
