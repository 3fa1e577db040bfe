using Mesh.Membership;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Finds the other clusters in one listing of the node table. Pure.</summary>
/// <param name="self">This node's row.</param>
/// <param name="rows">All rows, oldest first.</param>
internal sealed class OtherClusters(NodeRow self, IReadOnlyList<NodeRow> rows)
{
    /// <summary>The rows of other clusters that store a service of this node or that this node should have joined, of any age.</summary>
    public IReadOnlyList<NodeRow> Rows { get; } =
    [
        .. rows.Where(row => row.Cluster is not null && row.Cluster != self.Cluster)
            .Where(row => (row.IsReplica && self.IsReplica) || row.Services.Any(self.Services.Contains)),
    ];

    /// <summary>Whether another cluster may be running.</summary>
    public bool MayExist => Rows.Any(row => row.Age < NodeListing.RecentFor);

    /// <summary>Whether another cluster may be running that answers from memory until it notices this node. Replicas never do.</summary>
    public bool MayAnswerFromMemory => Rows.Any(row => row.Age < NodeListing.RecentFor && !row.IsReplica);

    /// <summary>
    /// Returns the nodes of other clusters that have written their row since this node first wrote its own row, and are not leaving.
    /// </summary>
    public IEnumerable<NodeRow> FindRunningNodes(TimeSpan sinceFirstWrite) =>
        Rows.Where(row => NodeListing.IsLive(row) && row.Age < sinceFirstWrite && !row.IsLeaving);

    /// <summary>
    /// Whether another cluster runs the messages and reminders of a service of this node. The cluster with the most nodes runs them, and the
    /// oldest node breaks a tie.
    /// </summary>
    /// <remarks>Two clusters would count each other's runs of a slow reminder as crashes, and park the reminder.</remarks>
    public bool RunsMailElsewhere(string service)
    {
        if (!MayExist)
        {
            return false; // the usual case, which must not search the services of every row
        }

        var largest = rows
            .Where(row => row.Cluster is not null && !row.IsLeaving && row.Services.Contains(service))
            .Where(row => row.Age < (row.Cluster == self.Cluster ? NodeListing.RecentFor : NodeListing.LiveFor))
            .GroupBy(row => row.Cluster)
            .MaxBy(cluster => cluster.Count()); // the first of equal groups has the oldest row
        return largest is not null && largest.Key != self.Cluster;
    }
}
