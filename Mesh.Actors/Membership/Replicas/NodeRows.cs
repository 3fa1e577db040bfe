using Mesh.Configuration;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>Converts between nodes and their rows in the node table. Pure.</summary>
internal static class NodeRows
{
    /// <summary>Returns the row of a node with seeds; null before the node has joined a cluster.</summary>
    public static NodeRow? DescribeMember(MeshView view, ClusterId? cluster) => view.Self is { } self && cluster is { } id
        ? new(self.Identity.ToString(), Voters.AddressOf(self.Address).ToString(), id.ToString(), [.. self.StoredServices])
        : null;

    /// <summary>Returns the row of a node in replica mode.</summary>
    /// <param name="unjoined">The node's row before it joins a cluster.</param>
    /// <param name="view">The node's view of its cluster.</param>
    /// <param name="cluster">The cluster that the node is in or is joining; null for none.</param>
    /// <param name="isLeaving">Whether the node is shutting down. Such a node must not make its side count as larger.</param>
    public static NodeRow DescribeReplica(NodeRow unjoined, MeshView view, ClusterId? cluster, bool isLeaving)
    {
        if (cluster is not { } id || (view.Self is null && !isLeaving))
        {
            return unjoined;
        }

        var leader = view.Leader is { } address ? Voters.AddressOf(address).ToString() : unjoined.Address;
        return unjoined with { Cluster = id.ToString(), Leader = isLeaving ? null : leader };
    }

    /// <summary>Returns the address of a row's control plane; null if the row is malformed.</summary>
    public static HostPort? ParseAddress(NodeRow row) => HostPort.Parse(row.Address);
}
