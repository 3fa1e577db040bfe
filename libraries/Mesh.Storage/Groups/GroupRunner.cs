namespace Mesh.Storage.Groups;

/// <summary>Runs what waits, group by group. After a failure a group is tried again, until its entries give up.</summary>
/// <remarks>
/// Entries that arrive while a group runs share the next one: few large groups cost less than many small ones. Another group runs
/// concurrently only if the running one takes long, or if a full group waits.
/// </remarks>
/// <param name="attempt">Runs a group once, and answers those callers whose entries are decided.</param>
/// <param name="workers">The most groups that run concurrently.</param>
/// <param name="maxWaiting">How many entries may wait.</param>
/// <param name="clock">The clock of the pauses, and of groups that take long.</param>
internal sealed class GroupRunner(Func<IReadOnlyList<GroupEntry>, Task> attempt, int workers, int maxWaiting, TimeProvider clock)
    : IAsyncDisposable
{
    private const string Busy = "the store is busy";

    /// <summary>Entries that wait this long behind a group get another worker. It is more than a group takes on a busy machine.</summary>
    private static readonly TimeSpan ExtraWorkerDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// An answer that is on its way comes within this time after the deadline of an entry, which is shortly before that of its request.
    /// </summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// How long closing the store waits for running groups. PostgreSQL may wait for a standby for as long as that is down.
    /// </summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly GroupQueue _queue = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string _obstacle = Busy;
    private int _working;
    private long _began; // start of the last group
    private ITimer? _extraWorkerTimer;
    private bool _isExtraWorkerDue;
    private bool _isClosed;

    /// <summary>Queues an entry, and starts on it if nothing is under way, or if it fills a group.</summary>
    public void Add(GroupEntry entry)
    {
        string? obstacle;
        lock (_lock)
        {
            obstacle = Obstacle(entry);
            if (obstacle is null)
            {
                _queue.Add(entry);
                if (_working == workers || (_working > 0 && _queue.Count < GroupQueue.MaxKeys))
                {
                    ScheduleExtraWorker();
                    return;
                }

                _working++;
            }
        }

        if (obstacle is null)
        {
            _ = WorkAsync();
        }
        else
        {
            entry.Abandon(obstacle); // not under the lock: its caller may resume inline
        }
    }

    /// <summary>Abandons an entry that waits. One that is under way goes on, but its caller does not wait for that.</summary>
    public void GiveUp(GroupEntry entry)
    {
        string obstacle;
        lock (_lock)
        {
            if (!_queue.Remove(entry))
            {
                _ = LeaveAsync(entry);
                return;
            }

            obstacle = _obstacle;
        }

        entry.Abandon(obstacle);
    }

    /// <summary>Accepts no more entries, and waits for the existing ones, with a timeout. After a failure none is retried.</summary>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isClosed)
            {
                return;
            }

            _isClosed = true;
            if (_working == 0)
            {
                _idle.TrySetResult();
            }
        }

        await _closing.CancelAsync().ConfigureAwait(false);
        await _idle.Task.WaitAsync(CloseTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_extraWorkerTimer is not null)
        {
            await _extraWorkerTimer.DisposeAsync().ConfigureAwait(false);
        }

        _closing.Dispose();
    }

    private async Task LeaveAsync(GroupEntry entry)
    {
        if (!entry.IsDone)
        {
            await Task.Delay(Grace, clock).ConfigureAwait(false);
            entry.Leave("the store has not answered yet");
        }
    }

    private string? Obstacle(GroupEntry entry) =>
        _isClosed ? "the store is closed"
        : entry.GiveUp.IsCancellationRequested ? "the deadline has passed"
        : _queue.Count >= maxWaiting ? $"{maxWaiting} operations are already waiting for the store, and {_obstacle}"
        : null;

    /// <summary>Schedules another worker for the waiting entries, if the limit allows one. Call it under the lock.</summary>
    private void ScheduleExtraWorker()
    {
        if (_working < workers && !_isExtraWorkerDue && !_isClosed)
        {
            _isExtraWorkerDue = true;
            _extraWorkerTimer ??= NewTimer();
            _extraWorkerTimer.Change(ExtraWorkerDelay, Timeout.InfiniteTimeSpan);
        }
    }

    private ITimer NewTimer()
    {
        // Otherwise the timer would belong to this request's trace.
        using var isolated = ExecutionContext.IsFlowSuppressed() ? default : ExecutionContext.SuppressFlow();
        return clock.CreateTimer(_ => StartExtraWorker(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private void StartExtraWorker()
    {
        lock (_lock)
        {
            _isExtraWorkerDue = false;
            if (_queue.Count == 0 || _working == workers)
            {
                return;
            }

            if (clock.GetElapsedTime(_began) < ExtraWorkerDelay) // groups make progress: the next one takes the waiting entries
            {
                ScheduleExtraWorker();
                return;
            }

            _working++;
        }

        _ = WorkAsync();
    }

    private async Task WorkAsync()
    {
        var pause = new Pause();
        while (Next() is { } group)
        {
            try
            {
                await RunAsync(group).ConfigureAwait(false);
                Return(group, Busy);
                pause.Reset();
            }
            catch (DatabaseException failure)
            {
                Return(group, failure.Message);
                AbandonAllIfClosed(failure.Message);
                await Task.Delay(pause.Next(), clock, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception mistake) // callers must get it: nothing awaits this task
            {
                foreach (var entry in group)
                {
                    entry.Fail(mistake);
                }
            }
        }
    }

    /// <summary>Runs a group. One entry at fault fails all of them, so each of them goes alone the next time.</summary>
    private async Task RunAsync(List<GroupEntry> group)
    {
        try
        {
            await attempt(group).ConfigureAwait(false);
        }
        catch (DatabaseException failure) when (failure.Fault is DatabaseFault.Refused or DatabaseFault.Delayed)
        {
            if (group.Count == 1 && failure.Fault == DatabaseFault.Refused)
            {
                group[0].Refuse(failure.Message);
            }

            group.ForEach(entry => entry.GoesAlone = true);
        }
    }

    private List<GroupEntry>? Next()
    {
        lock (_lock)
        {
            if (_queue.Take() is { Count: > 0 } group)
            {
                _began = clock.GetTimestamp();
                return group;
            }

            _working--;
            if (_isClosed && _working == 0)
            {
                _idle.TrySetResult();
            }

            return null;
        }
    }

    private void AbandonAllIfClosed(string obstacle)
    {
        var abandoned = new List<GroupEntry>();
        lock (_lock)
        {
            while (_isClosed && _queue.Take() is { Count: > 0 } group)
            {
                abandoned.AddRange(group);
            }
        }

        abandoned.ForEach(entry => entry.Abandon(obstacle));
    }

    /// <summary>Puts back whatever of a group is not decided: in its old place, or behind all others if it went alone.</summary>
    private void Return(List<GroupEntry> group, string obstacle)
    {
        var abandoned = new List<GroupEntry>(0); // allocates nothing if all went well
        lock (_lock)
        {
            _obstacle = obstacle;
            for (var index = group.Count - 1; index >= 0; index--)
            {
                var entry = group[index];
                if (entry.IsDone)
                {
                    continue;
                }

                if (_isClosed || entry.GiveUp.IsCancellationRequested)
                {
                    abandoned.Add(entry);
                }
                else if (entry.GoesAlone && group.Count == 1)
                {
                    _queue.Add(entry);
                }
                else
                {
                    _queue.Return(entry);
                }
            }
        }

        abandoned.ForEach(entry => entry.Abandon(obstacle));
    }
}
