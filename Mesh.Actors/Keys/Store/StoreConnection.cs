using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Storage.Groups;
using Mesh.Storage.Postgres;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Opens and closes the store of one node, and lists the node in the store while it runs. Thread-safe.</summary>
/// <param name="options">The store.</param>
/// <param name="node">The node's clock and log.</param>
internal sealed class StoreConnection(StateOptions options, NodeContext node) : IAsyncDisposable, IDisposable
{
    /// <summary>The timeout of each attempt after the first, and so the interval of the warning that the node is waiting.</summary>
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The time between two checks for 1.x nodes. It adds to the pause that callers see during the upgrade.</summary>
    private static readonly TimeSpan UpgradePollInterval = TimeSpan.FromMilliseconds(500);

    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _databaseFoundMissing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private StoreIdentity? _identity;
    private SharedStore? _shared;
    private NodeTableWatcher? _nodeTable;
    private Task _unlisting = Task.CompletedTask;
    private volatile string? _waitReason;
    private long _openCheckTicks = long.MinValue;

    /// <summary>The configured store; null if state is in memory.</summary>
    public IStoreProvider? Provider => options.Provider;

    /// <summary>Whether the store is the default SQLite file.</summary>
    public bool IsDefault => options.IsDefault;

    /// <summary>
    /// The store's ID, which is equal for all nodes that have this store; null if state is in memory. Set by <see cref="Identify"/>.
    /// </summary>
    public string? Id => _identity?.Id;

    public bool IsOpen => _shared is not null;

    /// <summary>The open store.</summary>
    public StateStore Store => _shared?.Store ?? throw new InvalidOperationException(
        "The store is not open, because the node has not started or has stopped.");

    /// <summary>Why the last attempt to open the store failed; null if the node is not waiting for its store.</summary>
    public string? WaitReason => _waitReason;

    /// <summary>The monotonic time, in ticks, at which the write began that proved the store writable when it was opened.</summary>
    public long OpenCheckTicks => Volatile.Read(ref _openCheckTicks);

    /// <summary>Completes when an attempt to open the store has found that its database does not exist.</summary>
    public Task DatabaseFoundMissing => _databaseFoundMissing.Task;

    /// <summary>Whether other clusters use the store.</summary>
    public StoreSharing Sharing { get; } = new();

    /// <summary>The pauses that this node has read from the store.</summary>
    public PauseGate Pauses { get; init; } = new(node.RequestClock);

    /// <summary>Replaces the database when it is opened; null outside of the fault suite.</summary>
    public DatabaseDecorator? Decorator { get; init; }

    /// <summary>Determines and returns <see cref="Id"/>.</summary>
    /// <exception cref="StoreRefusedException">This process cannot use the store.</exception>
    public string? Identify() => (_identity ??= Provider?.Identify())?.Id;

    /// <summary>Opens the store, and waits without a limit until it accepts writes. Does nothing if state is in memory.</summary>
    /// <param name="membership">Describes this node for the node table.</param>
    /// <param name="onWaiting">Called after each failed attempt, with <see cref="WaitReason"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="StoreRefusedException">The store cannot be used.</exception>
    public async Task OpenAsync(TableMembership membership, Action<string> onWaiting, CancellationToken cancellationToken)
    {
        if (Provider is not { } provider)
        {
            return;
        }

        if (provider.CompletesSynchronously)
        {
            var inline = new StoreOptions { Clock = node.RequestClock, Resumption = TaskCreationOptions.None };
            Use(await StateStore.OpenAsync(provider.CreateDatabase(mustExist: false), inline, cancellationToken).ConfigureAwait(false));
            return;
        }

        if (options.IgnoredDirectory is { } ignored)
        {
            node.Log.StateFileIgnored(provider.DisplayName, ignored);
        }

        // In a cold process, the JIT compiler can use up the short first attempt. Only a definite error is reported that early.
        var failure = await TryOpenAsync(provider, provider.FirstOpenTimeout, cancellationToken).ConfigureAwait(false);
        if (IsTimeout(failure) && provider.FirstOpenTimeout < OpenTimeout)
        {
            failure = await TryOpenAsync(provider, OpenTimeout - provider.FirstOpenTimeout, cancellationToken).ConfigureAwait(false);
        }

        while (failure is not null)
        {
            var reason = failure is StoreUnavailableException
                ? failure.Message.TrimEnd('.')
                : "another node in this process is still opening the store";
            _waitReason = reason;
            onWaiting(reason);
            if (failure is UpgradePendingException)
            {
                node.Log.StoreUpgradeAwaited(reason);
                failure = await PollUpgradeAsync(provider, failure.Message, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                node.Log.StoreAwaited(reason);
                failure = await TryOpenAsync(provider, OpenTimeout, cancellationToken).ConfigureAwait(false);
            }
        }

        _waitReason = null;
        WatchForOtherClusters(membership);
        node.Log.StoreOpened(provider.DisplayName);
    }

    /// <summary>Uses a store that a test has opened.</summary>
    /// <param name="store">The store.</param>
    /// <param name="id">Replaces <see cref="Id"/>, unless it is null.</param>
    public void Use(StateStore store, string? id = null)
    {
        _identity = id is null ? _identity : new(id);
        _shared = SharedStore.CreateExclusive(store);
    }

    /// <summary>Removes the node from the store's node table. A node that has exited must not keep another cluster on standby.</summary>
    public Task UnlistAsync()
    {
        lock (_lock)
        {
            if (_nodeTable is { } nodeTable)
            {
                _nodeTable = null;
                _unlisting = nodeTable.DisposeAsync().AsTask();
            }

            return _unlisting;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await UnlistAsync().ConfigureAwait(false);
        if (Interlocked.Exchange(ref _shared, null) is { } shared)
        {
            await shared.LeaveAsync().ConfigureAwait(false);
        }

        _identity?.Dispose();
    }

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    private static bool IsTimeout(Exception? failure) =>
        failure is not null && (failure is OperationCanceledException or TimeoutException || IsTimeout(failure.InnerException));

    /// <summary>Opens a store that accepts writes. A read replica can be opened too, but cannot serve keys.</summary>
    private async Task<SharedStore> JoinWritableAsync(IStoreProvider provider, CancellationToken cancellationToken)
    {
        var shared = await SharedStore.JoinAsync(provider, mustExist: false, Decorator, node.RequestClock, cancellationToken)
            .ConfigureAwait(false);
        try
        {
            var startedAt = node.Clock.Monotonic();
            await Retry.UntilAsync(() => shared.Store.Archive.PingAsync(cancellationToken), new StoreOptions(), cancellationToken).ConfigureAwait(false);
            Volatile.Write(ref _openCheckTicks, startedAt.Ticks);
            return shared;
        }
        catch
        {
            await shared.LeaveAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Repeats <see cref="TryOpenAsync"/> while the same 1.x nodes use the store, until the next warning is due.</summary>
    private async Task<Exception?> PollUpgradeAsync(IStoreProvider provider, string reason, CancellationToken cancellationToken)
    {
        var clock = TimeProvider.System;
        var startedAt = clock.GetTimestamp();
        Exception? failure;
        do
        {
            await Task.Delay(UpgradePollInterval, clock, cancellationToken).ConfigureAwait(false);
            failure = await TryOpenAsync(provider, OpenTimeout, cancellationToken).ConfigureAwait(false);
        }
        while (failure?.Message == reason && clock.GetElapsedTime(startedAt) < OpenTimeout);

        return failure;
    }

    /// <summary>Tries to open the store. Returns null on success, and otherwise the reason for the failure.</summary>
    private async Task<Exception?> TryOpenAsync(IStoreProvider provider, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        attempt.CancelAfter(timeout);
        try
        {
            _shared = await JoinWritableAsync(provider, attempt.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (exception is StoreUnavailableException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (PostgresFaults.IsDatabaseMissing(exception))
            {
                _databaseFoundMissing.TrySetResult();
            }

            return exception;
        }
    }

    /// <summary>
    /// Starts watching the node table. The default store needs no watcher: its directory is named after the cluster's seed, so no other
    /// cluster uses it.
    /// </summary>
    private void WatchForOtherClusters(TableMembership membership)
    {
        if (IsDefault || Store.Nodes is not { } table)
        {
            return;
        }

        lock (_lock)
        {
            _nodeTable = new(table, Store.Maintenance, new SharingMonitor(Sharing, node), node, membership, TimeProvider.System)
            {
                Connections = Store.ConnectionLimit is { } limit ? new ConnectionShareMonitor(limit, node.Log) : null,
            };
            _nodeTable.Start();
        }
    }
}
