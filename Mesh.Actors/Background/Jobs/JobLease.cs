using System.Collections.Concurrent;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>A worker's hold on a job: the row is marked as started, and postponed. Thread-safe.</summary>
/// <remarks>
/// Each postponement compares the row's due time, so a worker that has lost its lease cannot revive or delay the job. Writes run one at a
/// time, and wait for the store without a limit, so that an outage leaves no write in doubt, and repeats no job that has succeeded.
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
    private long _due = end.ToUnixTimeMilliseconds();
    private int _isRenewing;
    private volatile bool _isReleased;
    private volatile bool _isLost;
    private volatile bool _hasCrashed;
    private volatile bool _isUnmarked;

    public WorkRow Row => row;

    /// <summary>Whether somebody else has taken or deleted the row.</summary>
    public bool IsLost => _isLost;

    /// <summary>The time of the job's next attempt after <see cref="ReleaseAsync"/>; otherwise null.</summary>
    public DateTimeOffset? RetryAt { get; private set; }

    private DateTimeOffset Due => DateTimeOffset.FromUnixTimeMilliseconds(Volatile.Read(ref _due));

    private MessageTries StartedTries => _isUnmarked ? row.Tries : row.Tries with { UnknownEnds = row.Tries.UnknownEnds + 1 };

    public static DateTimeOffset GetEnd(DateTimeOffset now) => JobRows.ToMilliseconds(now + Duration);

    /// <summary>Extends the lease if that is due. Returns false once, when the lease turns out to be lost.</summary>
    public async Task<bool> RenewAsync(DateTimeOffset now)
    {
        if (_isLost || Due - now > Duration - RenewalInterval || Interlocked.Exchange(ref _isRenewing, 1) == 1)
        {
            return true;
        }

        try
        {
            _isLost = !await WriteAsync(() => _isReleased ? Task.FromResult(true) : MoveAsync(new(StartedTries, GetEnd(now))))
                .ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            // The next round tries again.
        }

        Volatile.Write(ref _isRenewing, 0);
        return !_isLost;
    }

    /// <summary>Stores the attempts and the time of the next attempt. Without a time, the job is parked.</summary>
    public Task ReleaseAsync(RowUpdate update)
    {
        _isReleased = true;
        var time = RetryAt = update.Due is { } due ? JobRows.ToMilliseconds(due) : null;
        return WriteAsync(() => MoveAsync(update with { Due = time }));
    }

    /// <summary>Removes the mark of the start. The row stays postponed, because the method may run until this process has exited.</summary>
    public Task UnmarkAsync()
    {
        _isUnmarked = true;
        return WriteAsync(() => _isReleased ? Task.FromResult(true) : MoveAsync(new(StartedTries, Due)));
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
        var expired = RowCodec.EncodeMove(row, Due, new(StartedTries, JobRows.ToMilliseconds(now)));
        return _isReleased ? Task.CompletedTask : store.BackgroundJobs.Tables.MoveAsync([expired]);
    }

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
        var isMoved = !_isLost && await store.MoveRowAsync(row, Due, update, cancellationToken).ConfigureAwait(false);
        if (isMoved && update.Due is { } time)
        {
            Volatile.Write(ref _due, time.ToUnixTimeMilliseconds());
        }

        return isMoved;
    }
}

/// <summary>The leases whose workers are known to be alive, however far the clock has jumped. A test cluster shares them. Thread-safe.</summary>
internal sealed class JobLeases
{
    private readonly ConcurrentDictionary<DurableKey, JobLease> _leases = new();

    public bool Holds(DurableKey key) => _leases.TryGetValue(key, out var lease) && !lease.IsLost;

    public void Add(JobLease lease) => _leases[lease.Row.Key] = lease;

    public void Remove(JobLease lease) => _leases.TryRemove(new(lease.Row.Key, lease));
}
