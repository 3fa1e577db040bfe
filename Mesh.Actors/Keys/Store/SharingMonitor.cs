using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Updates <see cref="StoreSharing"/> and the alarms from the listings of the node table. Not thread-safe.</summary>
/// <remarks>
/// A node writes its row before it reads the table, so at least one of two clusters sees the other before it claims a key. That cluster
/// waits for <see cref="NoticeTime"/>. While the table cannot be read, the last status stays, so that reads from memory survive an outage.
/// </remarks>
/// <param name="sharing">Receives the status.</param>
/// <param name="node">The node's log and alarms.</param>
internal sealed class SharingMonitor(StoreSharing sharing, NodeContext node)
{
    /// <summary>The alarm of a node whose store another cluster uses, unless both clusters run in replica mode.</summary>
    public const string StoreSharedAlarm = "store-shared";

    /// <summary>The alarm of replicas that have formed more than one cluster.</summary>
    public const string MultipleClustersAlarm = "multiple-clusters";

    /// <summary>The time that a running node needs to notice a new row.</summary>
    public static readonly TimeSpan NoticeTime = 2 * NodeTableWatcher.Interval;

    private const int MaxNames = 5;

    private bool _hasStatus;

    // Monotonic times of this node's writes of a row that has a cluster.
    private TimeSpan? _writtenAt;
    private TimeSpan _announcedAt; // the first write, or the first after the row had become too old to count

    /// <summary>Makes claims wait for the first listing.</summary>
    public void Start() => sharing.Update(SharingStatus.Unknown);

    /// <summary>Called after the node has written its row.</summary>
    public void OnWritten(NodeRow row, TimeSpan now)
    {
        if (row.Cluster is not null)
        {
            _announcedAt = now - _writtenAt < NodeListing.RecentFor ? _announcedAt : now;
            _writtenAt = now;
        }
    }

    /// <summary>Called when the table could not be used. A node must also serve if its role has no access to the table.</summary>
    public void OnFailed() => sharing.Update(_hasStatus ? sharing.Status with { MustWait = false } : SharingStatus.Alone);

    /// <summary>Called after the node has read the table.</summary>
    /// <param name="listing">The table.</param>
    /// <param name="now">When it was read, as monotonic time.</param>
    /// <param name="view">The members of the cluster.</param>
    public void OnListed(NodeListing listing, TimeSpan now, MeshView view)
    {
        var self = listing.Self;
        if (self.Cluster is null)
        {
            return;
        }

        var others = new OtherClusters(self, listing.Rows);
        var reachable = Sides.GetReachable(view);
        var isPartitioned = self.IsReplica && Sides.HasOtherSide(listing, reachable);
        var standby = isPartitioned && !Sides.IsOnLargestSide(listing, reachable) ? self.Services : self.Services.Where(others.RunsMailElsewhere);
        var previous = !_hasStatus || listing.IsSettled || others.Rows.Count == 0 ? SharingStatus.Alone : sharing.Status;
        var status = new SharingStatus
        {
            MustCompare = others.MayExist || isPartitioned || previous.MustCompare,
            MustWait = others.MayAnswerFromMemory && now - _announcedAt < NoticeTime,
            StandbyServices = node.Safeguards.IsOn(Safeguard.OneClusterRunsMessages) ? previous.StandbyServices.Union(standby) : [],
        };

        // During a gap between two listings, another cluster may have started, changed keys, and stopped. A replica's answers are correct
        // even then, so a replica does not add a comparison to every change while the database is slow.
        var hasGap = listing.ReadableFor == TimeSpan.Zero && !(self.IsReplica && listing.FollowsPrevious);
        sharing.Update(status, invalidatesKeys: !_hasStatus || hasGap);
        _hasStatus = true;

        // The row that a crashed process has left causes comparisons for a few seconds, but no alarm.
        var running = others.FindRunningNodes(now - _announcedAt).ToLookup(row => self.IsReplica && row.IsReplica);
        UpdateStoreSharedAlarm(status, running[false]);
        UpdateMultipleClustersAlarm(listing, running[true]);
    }

    private static ImmutableArray<string> GetNames(IEnumerable<NodeRow> rows) => [.. rows.Take(MaxNames).Select(row => $"{row.Id} at {row.Address}")];

    private void UpdateStoreSharedAlarm(SharingStatus status, IEnumerable<NodeRow> running)
    {
        var names = GetNames(running);
        if (!names.IsEmpty)
        {
            var nodes = string.Join(", ", names);
            var text = $"Another cluster uses the store of {node.Name}: {nodes}. To run identical replicas as one cluster, set "
                + "mesh.cluster.postgres and no seeds. Otherwise, give all nodes the same mesh.node.seeds, or give each cluster its own store.";
            if (node.Alarms.Raise(StoreSharedAlarm, node.Name, text))
            {
                node.Log.StoreSharedWithAnotherCluster(nodes);
            }
        }
        else if (!status.MustCompare && node.Alarms.Clear(StoreSharedAlarm, node.Name))
        {
            node.Log.OtherClusterGone();
        }
    }

    private void UpdateMultipleClustersAlarm(NodeListing listing, IEnumerable<NodeRow> running)
    {
        if (GetNames(running) is { IsEmpty: false } names)
        {
            var nodes = string.Join(", ", names);
            var text = $"The replicas have formed more than one cluster. {node.Name} is not in a cluster with {nodes}. Answers are correct, but "
                + "slower. Check that the nodes can reach each other on mesh.node.port and mesh.node.data-port.";
            if (node.Alarms.Raise(MultipleClustersAlarm, node.Name, text))
            {
                node.Log.MultipleClusters(nodes);
            }
        }
        else if (listing.IsSettled && node.Alarms.Clear(MultipleClustersAlarm, node.Name))
        {
            node.Log.OneClusterAgain();
        }
    }
}
