namespace Mesh.Background;

/// <summary>Remembers how many nodes a cluster had, to tell whether its lost nodes have been replaced. Not thread-safe.</summary>
/// <param name="memory">After this time without a further loss, the smaller size counts as the cluster's size.</param>
internal sealed class ClusterSize(TimeSpan memory)
{
    private int _current;

    /// <summary>The number of nodes, including the lost nodes that have not been replaced.</summary>
    public int Expected { get; private set; }

    /// <summary>Whether a failure has left only this node. Only another node ends this state, and time does not.</summary>
    public bool IsLastSurvivor { get; private set; }

    /// <summary>When the cluster last lost a node, as monotonic time; null if it has lost none.</summary>
    public TimeSpan? LostAt { get; private set; }

    public void Observe(int nodes, bool hasFailedNode, TimeSpan now)
    {
        LostAt = nodes < _current ? now : LostAt;
        Expected = now - LostAt >= memory ? nodes : Math.Max(Expected, nodes);
        IsLastSurvivor = nodes == 1 && (IsLastSurvivor || hasFailedNode);
        _current = nodes;
    }

    /// <summary>Takes the size that the cluster had before this node started.</summary>
    public void Expect(int nodes, TimeSpan now)
    {
        if (nodes > Expected)
        {
            (Expected, LostAt) = (nodes, now);
        }
    }

    /// <summary>Returns the time since the latest loss; null if the cluster has its size again.</summary>
    public TimeSpan? GetMissingFor(TimeSpan now) => _current < Expected ? now - LostAt : null;
}
