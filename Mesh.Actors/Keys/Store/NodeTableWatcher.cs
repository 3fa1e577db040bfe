using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Keeps this node's row in the node table, and reads the table every second.</summary>
/// <param name="table">The node table.</param>
/// <param name="maintenance">Records failures.</param>
/// <param name="sharing">Receives the listings, and decides how the node treats its keys.</param>
/// <param name="node">The node's safeguards.</param>
/// <param name="membership">Describes the node, and receives the listings in replica mode.</param>
/// <param name="clock">The clock of the rounds. It must run at the pace of the database's clock.</param>
internal sealed class NodeTableWatcher(
    INodeTable table, MaintenanceMonitor maintenance, SharingMonitor sharing, NodeContext node, TableMembership membership, TimeProvider clock) : IAsyncDisposable
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan JoinPollInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan QueuePollInterval = TimeSpan.FromMilliseconds(250); // for a replica that waits for its turn
    private static readonly TimeSpan MaxRetryInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private NodeRow? _self;
    private NodeRow? _written;
    private bool _writesEachRound;
    private TimeSpan _listDuration; // of the previous listing

    // Monotonic times.
    private TimeSpan _writtenAt;
    private TimeSpan? _listedAt;
    private TimeSpan _listedWithoutGapSince;

    /// <summary>Adapts the store's connections to the number of nodes; null if the store has no server.</summary>
    public ConnectionShareMonitor? Connections { get; init; }

    /// <summary>Starts to watch. Keys are not claimed before the first round in a cluster has ended.</summary>
    public void Start()
    {
        sharing.Start();
        _running = RunAsync();
    }

    /// <summary>Runs one round, unless the node has no row yet.</summary>
    public async Task UpdateAsync()
    {
        var view = membership.GetView();
        _self = membership.DescribeSelf() ?? _self;
        if (_self is not { } self)
        {
            return;
        }

        try
        {
            await maintenance.RunAsync(MaintenanceTasks.NodeTable, () => RefreshAsync(self, view)).ConfigureAwait(false);
        }
        catch (Exception exception) // MaintenanceMonitor reports it
        {
            membership.Directory?.OnFailed(exception.Message);
            sharing.OnFailed();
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

    private Task UpdateConnectionsAsync() => Connections?.UpdateAsync(membership.GetView()) ?? Task.CompletedTask;

    private async Task RunAsync()
    {
        var stop = _stop.Token;
        var retryInterval = Interval;
        await UpdateConnectionsAsync().ConfigureAwait(false);
        while (!stop.IsCancellationRequested)
        {
            await UpdateAsync().ConfigureAwait(false);
            await UpdateConnectionsAsync().ConfigureAwait(false);
            var pause = Interval;
            if (_self is { IsReplica: false } && _listedAt is null)
            {
                // The table may be missing permanently, and each attempt adds an error to the server's log.
                pause = retryInterval;
                retryInterval = 2 * retryInterval < MaxRetryInterval ? 2 * retryInterval : MaxRetryInterval;
            }

            await PauseAsync(pause, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Waits for the next round. Ends early when the node gets its row or joins a cluster, because the node serves no key before the next
    /// round.
    /// </summary>
    private async Task PauseAsync(TimeSpan pause, CancellationToken stop)
    {
        if (_self?.Cluster is not null)
        {
            await Task.Delay(pause, clock, stop).ConfigureAwait(false);
            return;
        }

        var interval = membership.Directory?.Settled is null ? JoinPollInterval : QueuePollInterval;
        var end = clock.Monotonic() + pause;
        while (clock.Monotonic() < end && IsUnchanged(membership.DescribeSelf(), _self))
        {
            await Task.Delay(interval, clock, stop).ConfigureAwait(false);
        }
    }

    private async Task<bool> RefreshAsync(NodeRow self, MeshView view)
    {
        await WriteIfDueAsync(self).ConfigureAwait(false);
        var now = clock.Monotonic();
        var rows = await table.ListAsync().ConfigureAwait(false);

        // A missing row shows that the table was restored or rolled back, so other rows may be missing as well.
        var isListed = rows.Any(row => row.Id == self.Id);
        var hasGap = _listedAt is null || now - _listedAt > NodeDirectory.MaxListingAge || !isListed;
        var followsPrevious = ObserveListing(now) && isListed;
        _listedWithoutGapSince = hasGap ? now : _listedWithoutGapSince;
        _writesEachRound = !isListed || new OtherClusters(self, rows).Rows.Count > 0 || rows.Any(row => IsOnOtherSide(row, self));

        var readableFor = now - _listedWithoutGapSince;
        var listing = new NodeListing(self, rows)
        {
            ReadableFor = readableFor,
            FollowsPrevious = followsPrevious,
            IsSettled = readableFor >= NodeListing.LiveFor || !node.Safeguards.IsOn(Safeguard.WaitUntilSettled),
        };
        Connections?.OnListed(rows);
        membership.Directory?.Update(listing, now, view);
        sharing.OnListed(listing, now, view);

        if (listing.IsSettled && rows.Any(row => row.Age >= NodeRow.ExpiresAfter))
        {
            await table.RemoveExpiredAsync().ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Records a listing that has just ended, and returns <see cref="NodeListing.FollowsPrevious"/>.</summary>
    private bool ObserveListing(TimeSpan startedAt)
    {
        // A round has up to three statements. A pause of this process lengthens only one of two listings.
        var duration = clock.Monotonic() - startedAt;
        var roundDuration = 3 * (duration < _listDuration ? duration : _listDuration);
        var followsPrevious = startedAt - _listedAt <= NodeDirectory.MaxListingAge + roundDuration;
        (_listedAt, _listDuration) = (startedAt, duration);
        return followsPrevious;
    }

    private async Task WriteIfDueAsync(NodeRow self)
    {
        if (!_writesEachRound && IsUnchanged(self, _written) && clock.Monotonic() - _writtenAt < NodeListing.QuietWriteInterval)
        {
            return;
        }

        await table.WriteAsync(self).ConfigureAwait(false);
        _writtenAt = clock.Monotonic();
        _written = self;
        sharing.OnWritten(self, _writtenAt);
    }

    /// <summary>
    /// Returns whether a replica's row is on another side of a partition. Only in that case does any node need to know which rows are live.
    /// A node that is in no cluster counts as being on another side, even for its own row.
    /// </summary>
    private static bool IsOnOtherSide(NodeRow row, NodeRow self) =>
        self.IsReplica && row.IsReplica && (row.Cluster is null || !IsUnchanged(row, self));

    private static bool IsUnchanged(NodeRow? row, NodeRow? before) =>
        row is null == before is null && row?.Cluster == before?.Cluster && row?.Leader == before?.Leader;
}

/// <summary>What the node table needs from the node's membership.</summary>
/// <param name="GetView">Returns the members of the cluster.</param>
/// <param name="DescribeSelf">Returns the node's row; null while the node must not have one.</param>
/// <param name="Directory">Receives the listings; null unless the node runs in replica mode.</param>
internal sealed record TableMembership(Func<MeshView> GetView, Func<NodeRow?> DescribeSelf, NodeDirectory? Directory = null);
