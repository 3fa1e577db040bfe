using System.Collections.Immutable;

namespace Mesh.Administration;

/// <summary>A snapshot of the cluster, assembled by one node from its own state and the reports of all nodes.</summary>
/// <param name="Number">Sequence number of this node's snapshots, from 1; not comparable between nodes.</param>
/// <param name="At">When it was taken, by this node's wall clock.</param>
/// <param name="Node">The node that assembled it.</param>
/// <param name="ClusterId">Identifies the cluster; null while the node is in none.</param>
/// <param name="IsReady">Whether that node accepts requests itself.</param>
/// <param name="NotReady">Why it does not, one sentence per reason; empty when it does.</param>
/// <param name="Nodes">The members, and those removed within the last minute; sorted by name.</param>
/// <param name="Services">Every service that a member offers; sorted by name.</param>
/// <param name="Alarms">Current problems; usually empty.</param>
/// <param name="Traffic">Traffic of all nodes over the last minutes: one point per second, oldest first.</param>
/// <param name="Happenings">The latest events, newest first.</param>
internal sealed record ClusterSnapshot(
    long Number,
    DateTimeOffset At,
    string Node,
    string? ClusterId,
    bool IsReady,
    ImmutableArray<string> NotReady,
    ImmutableArray<NodeSnapshot> Nodes,
    ImmutableArray<ServiceSnapshot> Services,
    ImmutableArray<Alarm> Alarms,
    ImmutableArray<TrafficPoint> Traffic,
    ImmutableArray<NodeEvent> Happenings)
{
    /// <summary>Incarnation of the node: event ids and snapshot numbers of two incarnations can't be compared.</summary>
    public string Start { get; init; } = string.Empty;

    /// <summary>Whether the cluster runs in replica mode.</summary>
    public bool IsReplicaMode { get; init; }

    /// <summary>The topics that the node knows.</summary>
    public ImmutableArray<TopicSnapshot> Topics { get; init; } = [];

    /// <summary>See <see cref="MeshState.ListObstacles"/>.</summary>
    public ImmutableArray<string> Obstacles { get; init; } = [];
}
