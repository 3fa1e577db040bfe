using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.TypedServices;

/// <summary>Keeps this node's row in the node table, watches the table for other clusters, and updates <see cref="StoreSharing"/>.</summary>
/// <remarks>
/// A node writes its row before it reads the table, so at least one of two clusters sees the other before it claims a key. That cluster
/// waits for <see cref="NoticeTime"/>. While the table cannot be read, the last status stays, so that reads from memory survive an outage.
/// </remarks>
/// <param name="table">The node table.</param>
/// <param name="jobs">Records failures.</param>
/// <param name="sharing">Receives the status.</param>
/// <param name="node">The node's log and alarms.</param>
/// <param name="getMembership">Returns the members and the id of the cluster.</param>
/// <param name="clock">Must run at the pace of the database's clock.</param>
internal sealed class NodeTableWatcher(
    INodeTable table,
    JobMonitor jobs,
    StoreSharing sharing,
    NodeContext node,
    Func<(MeshView View, ClusterId? Cluster)> getMembership,
    TimeProvider clock) : IAsyncDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time that a running node needs to notice a new row.</summary>
    public static readonly TimeSpan NoticeTime = 2 * Interval;

    private const string AlarmKind = "store-shared";

    /// <summary>Between two listings that are further apart, another cluster may have started, changed keys, and stopped.</summary>
    private static readonly TimeSpan MaxGap = NoticeTime + Interval;

    private static readonly TimeSpan JoinPollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxRetryInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stop = new();
    private readonly UnlistedNodeProbe _unlisted = new(table);
    private Task _running = Task.CompletedTask;
    private NodeRow? _self;
    private NodeRow? _written;
    private bool _writesEachRound;

    // Monotonic times.
    private TimeSpan _writtenAt;
    private TimeSpan _announcedAt; // the first write, or the first after the row had become too old to count
    private TimeSpan? _listedAt;
    private TimeSpan _listedWithoutGapSince;

    /// <summary>Starts to watch. Keys are not claimed before the first round has ended.</summary>
    public void Start()
    {
        sharing.Update(SharingStatus.Unknown);
        _running = RunAsync();
    }

    /// <summary>Runs one round, unless the node has not joined a cluster yet.</summary>
    public async Task UpdateAsync()
    {
        var (view, cluster) = getMembership();
        if (view.Self is { } member && cluster is { } id)
        {
            string[] services = [.. member.Services.Where(member.StoresStateOf)];
            _self = new(member.Identity.ToString(), Voters.AddressOf(member.Address).ToString(), id.ToString(), services);
        }

        if (_self is not { } self)
        {
            return;
        }

        try
        {
            await jobs.RunAsync(StoreJobs.NodeTable, () => RefreshAsync(self, view)).ConfigureAwait(false);
        }
        catch (Exception) // JobMonitor reports it
        {
            // A node must also serve if its role cannot use the table.
            sharing.Update(_listedAt is null ? SharingStatus.Alone : sharing.Status with { MustWait = false });
        }
    }

    /// <summary>Stops watching, and deletes the row. A row that cannot be deleted in time expires.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await RemoveRowAsync().WaitAsync(StopTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task RemoveRowAsync()
    {
        await _running.ConfigureAwait(false);
        try
        {
            if (_written is { } row)
            {
                await table.RemoveAsync(row.Id).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (exception is DatabaseException or InvalidOperationException)
        {
            // The store is unavailable, or was closed after the timeout.
        }
    }

    private async Task RunAsync()
    {
        var stop = _stop.Token;
        var retryInterval = Interval;
        while (!stop.IsCancellationRequested)
        {
            await UpdateAsync().ConfigureAwait(false);
            var pause = _self is null ? JoinPollInterval : Interval;
            if (_self is not null && _listedAt is null)
            {
                // The table may be missing for good, and each attempt adds an error to the server's log.
                pause = retryInterval;
                retryInterval = 2 * retryInterval < MaxRetryInterval ? 2 * retryInterval : MaxRetryInterval;
            }

            await Task.Delay(pause, clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> RefreshAsync(NodeRow self, MeshView view)
    {
        await WriteIfDueAsync(self).ConfigureAwait(false);
        var hasStoringPeers = view.Members.Any(member => member.Node != view.Self?.Node && member.Store is not null);
        await _unlisted.UpdateAsync(clock.Monotonic(), hasStoringPeers).ConfigureAwait(false);

        var now = clock.Monotonic();
        var rows = await table.ListAsync().ConfigureAwait(false);
        var isFirst = _listedAt is null;
        var hasGap = isFirst || now - _listedAt > MaxGap;
        _listedAt = now;
        _listedWithoutGapSince = hasGap ? now : _listedWithoutGapSince;

        // After an outage all rows look old, until their nodes have had time to write them again.
        var isSettled = now - _listedWithoutGapSince >= OtherClusters.LiveFor;
        var others = new OtherClusters(self, rows);
        var previous = isFirst || isSettled || others.Rows.Count == 0 ? SharingStatus.Alone : sharing.Status;
        var status = new SharingStatus
        {
            MustCompare = others.MayExist || _unlisted.MayExist || previous.MustCompare,
            MustWait = others.MayExist && now - _announcedAt < NoticeTime,
            StandbyServices = previous.StandbyServices.Union(self.Services.Where(others.RunsMailElsewhere)),
        };
        sharing.Update(status, invalidatesKeys: hasGap);
        _writesEachRound = others.Rows.Count > 0 || rows.All(row => row.Id != self.Id);
        UpdateAlarm(status, others.FindRunningNodes(now - _announcedAt));

        if (isSettled && rows.Any(row => row.Age >= NodeRow.ExpiresAfter))
        {
            await table.RemoveExpiredAsync().ConfigureAwait(false);
        }

        return true;
    }

    private async Task WriteIfDueAsync(NodeRow self)
    {
        var age = clock.Monotonic() - _writtenAt;
        if (!_writesEachRound && _written?.Cluster == self.Cluster && age < OtherClusters.QuietWriteInterval)
        {
            return;
        }

        await table.WriteAsync(self).ConfigureAwait(false);
        _writtenAt = clock.Monotonic();
        if (_written is null || age >= OtherClusters.RecentFor)
        {
            _announcedAt = _writtenAt;
        }

        _written = self;
    }

    /// <summary>The row that a crashed process has left causes comparisons for a few seconds, but no alarm.</summary>
    private void UpdateAlarm(SharingStatus status, IEnumerable<NodeRow> running)
    {
        const int MaxNames = 5;
        ImmutableArray<string> names = [.. running.Take(MaxNames).Select(row => $"{row.Id} at {row.Address}")];
        if (_unlisted.IsRunning)
        {
            names = names.Add("a node of Mesh 1.2.2 or earlier");
        }

        if (!names.IsEmpty)
        {
            var nodes = string.Join(", ", names);
            var text = $"Another cluster uses the store of {node.Name}: {nodes}. "
                + "Give all nodes the same mesh.node.seeds, or give each cluster its own store.";
            if (node.Alarms.Raise(AlarmKind, node.Name, text))
            {
                node.Log.StoreSharedWithAnotherCluster(nodes);
            }
        }
        else if (!status.MustCompare && node.Alarms.Clear(AlarmKind, node.Name))
        {
            node.Log.OtherClusterGone();
        }
    }
}
