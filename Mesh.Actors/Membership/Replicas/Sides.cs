using Akka.Cluster;
using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>Decides which of several groups of replicas is the largest. Pure.</summary>
/// <remarks>
/// A <em>side</em> is a group of nodes with the same cluster id and the same leader. Every node reads the same table, so all nodes choose
/// the same side. Of two equally large groups, the one with the oldest row counts as larger.
/// </remarks>
internal static class Sides
{
    /// <summary>Returns whether no other side of this node's cluster is larger than the members that this node can reach.</summary>
    /// <param name="listing">The node table.</param>
    /// <param name="reachable">The members on this node's side of any network partition, including this node.</param>
    public static bool IsOnLargestSide(NodeListing listing, IReadOnlyCollection<MeshMember> reachable) =>
        GroupBySide(listing, reachable).MaxBy(side => side.Count())?.Key is null;

    /// <summary>Returns whether running nodes with this node's cluster id are on another side.</summary>
    /// <inheritdoc cref="IsOnLargestSide"/>
    public static bool HasOtherSide(NodeListing listing, IReadOnlyCollection<MeshMember> reachable) =>
        GroupBySide(listing, reachable).Any(side => side.Key is not null);

    /// <summary>Returns the rows of the running replicas by their cluster id, largest cluster first.</summary>
    public static IEnumerable<IGrouping<string, NodeRow>> GetClusters(NodeListing listing) => listing.Replicas
        .Where(row => row.Cluster is not null && IsCounted(row, isOwn: row.Cluster == listing.Self.Cluster))
        .GroupBy(row => row.Cluster!)
        .OrderByDescending(cluster => cluster.Count()); // a stable sort, and groups are in the order of their oldest rows

    /// <summary>Returns the members that count as being on this node's side.</summary>
    public static MeshMember[] GetReachable(MeshView view) =>
        [.. view.Members.Where(member => member.Node == view.Self?.Node || member is { Reachable: true, Status: not MemberStatus.Down })];

    /// <summary>Groups the rows of this node's cluster by their leader. The key of this node's own side is null.</summary>
    private static IEnumerable<IGrouping<string?, NodeRow>> GroupBySide(NodeListing listing, IReadOnlyCollection<MeshMember> reachable)
    {
        var ids = reachable.Select(member => member.Identity.ToString()).ToHashSet();
        var addresses = reachable.Select(member => Voters.AddressOf(member.Address).ToString()).ToHashSet();

        // A node that follows a leader on this side has just joined, or has not noticed the partition yet.
        return listing.Replicas
            .Where(row => row.Cluster is not null && row.Cluster == listing.Self.Cluster)
            .Where(row => ids.Contains(row.Id) ? IsCounted(row, isOwn: true) : IsCounted(row, isOwn: false) && !addresses.Contains(row.Leader!))
            .GroupBy(row => ids.Contains(row.Id) ? null : row.Leader);
    }

    /// <summary>This node's peers write their rows rarely until they have noticed the other group.</summary>
    private static bool IsCounted(NodeRow row, bool isOwn) => isOwn ? row.Age < NodeListing.RecentFor : NodeListing.IsLive(row);
}
