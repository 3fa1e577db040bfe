using Mesh.Storage;

namespace Mesh.Membership;

/// <summary>The node table as one node has read it. Immutable.</summary>
/// <param name="Self">The row that the node last wrote.</param>
/// <param name="Rows">All rows, oldest first.</param>
internal sealed record NodeListing(NodeRow Self, IReadOnlyList<NodeRow> Rows)
{
    /// <summary>How often a node writes its row while all rows are on its side.</summary>
    public static readonly TimeSpan QuietWriteInterval = TimeSpan.FromSeconds(10);

    /// <summary>A node that sees a row of another side writes its own row every second, so an older row is that of a stopped node.</summary>
    public static readonly TimeSpan LiveFor = TimeSpan.FromSeconds(5);

    /// <summary>Up to this age, a row may be that of a running node that has not noticed another side yet.</summary>
    public static readonly TimeSpan RecentFor = QuietWriteInterval + LiveFor;

    /// <summary>How long the node has read the table without a gap, and has found its own row there.</summary>
    public TimeSpan ReadableFor { get; init; }

    /// <summary>Whether the time since the previous listing is only what a slow database needs for a round, and not a pause or an outage.</summary>
    public bool FollowsPrevious { get; init; }

    /// <summary>Whether the ages of the rows count. After an outage all rows look old, until their nodes have written them again.</summary>
    public bool IsSettled { get; init; }

    /// <summary>Whether all rows name this node's cluster and leader, which is the usual case.</summary>
    public bool HasOneSide => Rows.All(row => row.Cluster == Self.Cluster && row.Leader == Self.Leader);

    /// <summary>The rows of the nodes in replica mode that are not leaving, oldest first.</summary>
    public IEnumerable<NodeRow> Replicas => Rows.Where(row => row.IsReplica && !row.IsLeaving);

    /// <summary>The rows of the replicas that this node can send messages to. A row with its own address is that of an earlier process.</summary>
    public IEnumerable<NodeRow> Contacts => Replicas.Where(row => row.Address != Self.Address);

    /// <summary>The contacts that take precedence in forming a cluster: those that are in a cluster, or older than this node.</summary>
    public IEnumerable<NodeRow> ContactsAhead => SelectAhead(Contacts);

    /// <summary>The replicas at any address that take precedence, and have another cluster name or a conflicting application.</summary>
    public IEnumerable<NodeRow> RivalsAhead => SelectAhead(Replicas).Where(row =>
        (Self.ClusterName is { } name && (row.ClusterName ?? name) != name) || ApplicationConflict.Find(Self, row) is not null);

    /// <summary>Whether a row is evidence that its node is running.</summary>
    public static bool IsLive(NodeRow row) => row.Age < LiveFor;

    private IEnumerable<NodeRow> SelectAhead(IEnumerable<NodeRow> rows)
    {
        var older = Rows.TakeWhile(row => row.Id != Self.Id).Select(row => row.Id).ToHashSet();
        return rows.Where(row => row.Cluster is not null || older.Contains(row.Id));
    }
}
