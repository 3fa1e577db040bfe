using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>Interprets one listing of the node table for one node. Pure.</summary>
/// <param name="self">This node's row.</param>
/// <param name="rows">All rows, oldest first.</param>
internal sealed class OtherClusters(NodeRow self, IReadOnlyList<NodeRow> rows)
{
    /// <summary>How often a node writes its row while it sees no other cluster.</summary>
    public static readonly TimeSpan QuietWriteInterval = TimeSpan.FromSeconds(10);

    /// <summary>A node that sees another cluster writes its row every second, so an older row is that of a stopped node.</summary>
    public static readonly TimeSpan LiveFor = TimeSpan.FromSeconds(5);

    /// <summary>Up to this age, a row may be that of a running node that has not noticed this node yet.</summary>
    public static readonly TimeSpan RecentFor = QuietWriteInterval + LiveFor;

    /// <summary>The rows of other clusters that store a service of this node, of any age.</summary>
    public IReadOnlyList<NodeRow> Rows { get; } = [.. rows.Where(row => row.Cluster != self.Cluster && row.Services.Any(self.Services.Contains))];

    /// <summary>Whether another cluster may be running.</summary>
    public bool MayExist => Rows.Any(row => row.Age < RecentFor);

    /// <summary>Returns the nodes of other clusters that have written their row since this node wrote its first one.</summary>
    public IEnumerable<NodeRow> FindRunningNodes(TimeSpan sinceFirstWrite) => Rows.Where(row => row.Age < LiveFor && row.Age < sinceFirstWrite);

    /// <summary>
    /// Whether another cluster runs the messages and reminders of a service: the one with the most nodes, or else with the oldest node.
    /// </summary>
    /// <remarks>Two clusters would count each other's runs of a slow reminder as crashes, and park the reminder.</remarks>
    public bool RunsMailElsewhere(string service)
    {
        var largest = rows
            .Where(row => row.Services.Contains(service) && row.Age < (row.Cluster == self.Cluster ? RecentFor : LiveFor))
            .GroupBy(row => row.Cluster)
            .MaxBy(cluster => cluster.Count()); // the first of equal groups has the oldest row
        return largest is not null && largest.Key != self.Cluster;
    }
}
