using System.Collections.Concurrent;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>A worker's hold on a job. Thread-safe.</summary>
/// <remarks>
/// Each write compares the row's lease, so a worker that has lost its lease cannot revive or delay the job. Writes run one at a time, and
/// wait for the store without a limit, so that an outage leaves no write in doubt, and repeats no job that has succeeded.
/// </remarks>
/// <param name="store">The node's store.</param>
/// <param name="row">The row before the take.</param>
/// <param name="end">When the lease ends unless it is renewed.</param>
/// <param name="cancellationToken">Ends the waits for the store.</param>
internal sealed class JobLease(StateStore store, WorkRow row, DateTimeOffset end, CancellationToken cancellationToken)
{
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(10);

    private readonly FifoSemaphore _writeLock = store.NewSemaphore(1);
    private long _end = end.ToUnixTimeMilliseconds();
    private int _isRenewing;
    private volatile bool _isRunning = row.Tries.UnknownEnds == 0; // the take does not mark a job that has crashed
    private volatile bool _isReleased;
    private volatile bool _isExtended;
    private volatile bool _isLost;
    private volatile bool _hasCrashed;

    public WorkRow Row => row;

    /// <summary>Whether somebody else has taken or deleted the row.</summary>
    public bool IsLost => _isLost;

    /// <summary>Whether the row keeps its lease after its attempt, because the abandoned method is still running.</summary>
    public bool IsExtended => _isExtended && !_isLost;

    /// <summary>The time of the job's next attempt after <see cref="ReleaseAsync"/>; otherwise null.</summary>
    public DateTimeOffset? RetryAt { get; private set; }

    private DateTimeOffset End => DateTimeOffset.FromUnixTimeMilliseconds(Volatile.Read(ref _end));

    public static DateTimeOffset GetEnd(DateTimeOffset now) => RowUpdate.ToMilliseconds(now + Duration);

    /// <summary>Returns whether a lease has so much time left that its job may begin before a renewal.</summary>
    public static bool IsFresh(DateTimeOffset end, DateTimeOffset now) => end - now > Duration - RenewalInterval;

    /// <summary>Extends the lease if that is due. Returns false once, when the lease turns out to be lost.</summary>
    public async Task<bool> RenewAsync(DateTimeOffset now)
    {
        if (_isLost || IsFresh(End, now) || Interlocked.Exchange(ref _isRenewing, 1) == 1)
        {
            return true;
        }

        try
        {
            _isLost = !await KeepAsync(() => GetEnd(now)).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            // The next round tries again.
        }

        Volatile.Write(ref _isRenewing, 0);
        return !_isLost;
    }

    /// <summary>Stores whether a crash of this process counts against the job. Returns false if the lease is lost.</summary>
    public Task<bool> MarkAsync(bool isRunning)
    {
        _isRunning = isRunning;
        return KeepAsync(() => End);
    }

    /// <summary>Stores the outcome of the attempt. If the update has a lease, the caller renews that lease with further calls.</summary>
    public Task ReleaseAsync(RowUpdate update)
    {
        (_isReleased, _isExtended) = (true, update.LeaseUntil is not null);
        var time = RetryAt = update.Due is { } due ? RowUpdate.ToMilliseconds(due) : null;
        return WriteAsync(() => MoveAsync(update with { Due = time }));
    }

    /// <summary>Deletes the job, and returns whether it existed. A success counts even if the lease has ended.</summary>
    public Task<bool> EndAsync(JobEnd jobEnd)
    {
        _isReleased = true;
        return WriteAsync(() => store.BackgroundJobs.EndAsync(jobEnd, cancellationToken));
    }

    /// <summary>Ends the lease of a node that a test has killed, as if 30 seconds had passed. No later write reaches the store.</summary>
    public Task CrashAsync(DateTimeOffset now)
    {
        _hasCrashed = true;
        var expired = new JobMove(row.Key, row.Name, End, CreateHold(RowUpdate.ToMilliseconds(now)));
        return _isReleased ? Task.CompletedTask : store.BackgroundJobs.Tables.MoveAsync([expired]);
    }

    private RowUpdate CreateHold(DateTimeOffset until) =>
        row.Tries.ToUpdate(_isRunning ? WorkState.Running : WorkState.Queued, due: null) with { LeaseUntil = until };

    private Task<bool> KeepAsync(Func<DateTimeOffset> getEnd) =>
        WriteAsync(() => _isReleased ? Task.FromResult(true) : MoveAsync(CreateHold(getEnd())));

    private async Task<bool> WriteAsync(Func<Task<bool>> write)
    {
        await _writeLock.TakeAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            return !_hasCrashed && await write().ConfigureAwait(false);
        }
        finally
        {
            _writeLock.Release();
        }
    }

    private async Task<bool> MoveAsync(RowUpdate update)
    {
        var isMoved = !_isLost && await store.BackgroundJobs.MoveAsync(new(row.Key, row.Name, End, update), cancellationToken).ConfigureAwait(false);
        if (isMoved && update.LeaseUntil is { } time)
        {
            Volatile.Write(ref _end, time.ToUnixTimeMilliseconds());
        }

        return isMoved;
    }
}

/// <summary>The leases whose workers are known to be alive, however far the clock has jumped. A test cluster shares them. Thread-safe.</summary>
internal sealed class JobLeases
{
    private readonly ConcurrentDictionary<JobLease, (string Node, bool HasEnded)> _leases = new();

    public void Add(JobLease lease, string node) => _leases[lease] = (node, false);

    /// <summary>Called when an attempt has ended. The lease stays listed while it <see cref="JobLease.IsExtended"/>.</summary>
    public void OnEnded(JobLease lease)
    {
        if (_leases.TryRemove(lease, out var entry) && lease.IsExtended)
        {
            _leases[lease] = (entry.Node, true);
        }
    }

    /// <summary>Forgets the leases of a node whose process ends, and returns them.</summary>
    public JobLease[] RemoveAll(string node) =>
        [.. _leases.Where(entry => entry.Value.Node == node && _leases.TryRemove(entry)).Select(entry => entry.Key)];

    /// <summary>Returns the numbers of a service's jobs that have a living worker.</summary>
    public long[] ListAlive(string service)
    {
        foreach (var entry in _leases.Where(entry => entry.Value.HasEnded && !entry.Key.IsExtended))
        {
            _leases.TryRemove(entry);
        }

        return [.. _leases.Keys.Where(lease => lease.Row.Key.Service == service && !lease.IsLost).Select(lease => lease.Row.Seq)];
    }
}
