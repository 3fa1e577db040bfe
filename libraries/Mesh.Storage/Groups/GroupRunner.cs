namespace Mesh.Storage.Groups;

/// <summary>Runs the waiting entries in groups. After a failure, a group is retried until its entries reach their deadlines.</summary>
/// <remarks>The <see cref="GroupPolicy"/> decides whether entries that arrive while a group runs start another group.</remarks>
/// <param name="attempt">Runs a group once, and answers those callers whose entries are decided.</param>
/// <param name="maxGroups">The maximum number of concurrent groups.</param>
/// <param name="maxWaiting">How many entries may wait.</param>
/// <param name="clock">Times the groups and the pauses.</param>
internal sealed class GroupRunner(Func<IReadOnlyList<GroupEntry>, Task> attempt, int maxGroups, int maxWaiting, TimeProvider clock)
    : IAsyncDisposable
{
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
    private readonly GroupPolicy _policy = new(maxGroups);
    private readonly List<RunningGroup> _running = []; // oldest first; not empty while entries are waiting
    private readonly CancellationTokenSource _closing = new();
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _failure; // of the last group
    private long _progressAt; // when a group last succeeded, or the runner was last idle
    private int _runningEntries;
    private ITimer? _slowGroupTimer;
    private bool _isSlowGroupTimerSet;
    private bool _isClosed;

    /// <summary>Whether entries are waiting or running.</summary>
    public bool IsBusy => Volatile.Read(ref _runningEntries) > 0;

    /// <summary>Queues an entry, and starts a group if the policy allows one.</summary>
    public void Add(GroupEntry entry)
    {
        string? obstacle;
        RunningGroup? started = null;
        lock (_lock)
        {
            obstacle = Obstacle(entry);
            if (obstacle is null)
            {
                if (_running.Count == 0)
                {
                    RecordProgress();
                }

                _queue.Add(entry);
                started = TryStartGroup(ignoresPolicy: false);
            }
        }

        if (obstacle is not null)
        {
            entry.Abandon(obstacle); // not under the lock: its caller may resume inline
        }
        else if (started is not null)
        {
            _ = WorkAsync(started);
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

            obstacle = ExplainWait();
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
            if (_running.Count == 0)
            {
                _idle.TrySetResult();
            }
        }

        await _closing.CancelAsync().ConfigureAwait(false);
        await _idle.Task.WaitAsync(CloseTimeout, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_slowGroupTimer is not null)
        {
            await _slowGroupTimer.DisposeAsync().ConfigureAwait(false);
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
        : _queue.Count >= maxWaiting ? $"{maxWaiting} operations are already waiting for the store, and {ExplainWait()}"
        : null;

    private string ExplainWait() => _failure ?? StoreOverload.Explain(clock.GetElapsedTime(Volatile.Read(ref _progressAt)));

    private void RecordProgress() => Volatile.Write(ref _progressAt, clock.GetTimestamp());

    /// <summary>Takes a group from the queue, and counts it as running. Returns null if no group starts now. Call it under the lock.</summary>
    private RunningGroup? TryStartGroup(bool ignoresPolicy)
    {
        var now = clock.GetTimestamp();
        var youngestAge = _running is [.., var youngest] ? clock.GetElapsedTime(youngest.StartedAt, now) : TimeSpan.Zero;
        RunningGroup? started = null;
        if (ignoresPolicy ? _queue.Count > 0 : _policy.ShouldStart(new GroupLoad(_queue.Count, _running.Count, _runningEntries, youngestAge)))
        {
            started = new RunningGroup(_queue.Take(), now);
            _running.Add(started);
            _runningEntries += started.Entries.Count;
        }

        if (_queue.Count > 0 && _policy.HasRoom(_running.Count) && !_isSlowGroupTimerSet && !_isClosed)
        {
            _isSlowGroupTimerSet = true;
            _slowGroupTimer ??= NewTimer();
            _slowGroupTimer.Change(GroupPolicy.SlowGroup, Timeout.InfiniteTimeSpan);
        }

        return started;
    }

    private ITimer NewTimer()
    {
        // Otherwise the timer would belong to this request's trace.
        using var isolated = ExecutionContext.IsFlowSuppressed() ? default : ExecutionContext.SuppressFlow();
        return clock.CreateTimer(_ => OnSlowGroupTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private void OnSlowGroupTimer()
    {
        RunningGroup? started;
        lock (_lock)
        {
            _isSlowGroupTimerSet = false;
            started = TryStartGroup(ignoresPolicy: false);
        }

        if (started is not null)
        {
            _ = WorkAsync(started);
        }
    }

    /// <summary>Runs a group, and then further groups for as long as the policy allows.</summary>
    private async Task WorkAsync(RunningGroup first)
    {
        var pause = new Pause();
        for (var running = first; running is not null;)
        {
            var group = running.Entries;
            var hasFailed = false;
            try
            {
                await RunAsync(group).ConfigureAwait(false);
                Return(group, failure: null);
                pause.Reset();
            }
            catch (DatabaseException failure)
            {
                hasFailed = true;
                lock (_lock)
                {
                    _policy.RecordFailure();
                }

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

            running = EndGroup(running, hasFailed);
        }
    }

    /// <summary>Runs a group. One entry at fault fails all of them, so each of them goes alone the next time.</summary>
    private async Task RunAsync(List<GroupEntry> group)
    {
        try
        {
            await attempt(group).ConfigureAwait(false);
            RecordProgress();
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

    /// <summary>Ends a group, and returns the group that runs in its place, if any.</summary>
    private RunningGroup? EndGroup(RunningGroup ended, bool hasFailed)
    {
        lock (_lock)
        {
            _running.Remove(ended);
            _runningEntries -= ended.Entries.Count;
            if (!hasFailed)
            {
                _policy.RecordDuration(clock.GetElapsedTime(ended.StartedAt));
            }

            // A retry stays with its worker, so that the pauses keep growing. After closing, no timer would start a waiting entry.
            var next = TryStartGroup(ignoresPolicy: hasFailed || _isClosed);
            if (_isClosed && _running.Count == 0)
            {
                _idle.TrySetResult();
            }

            return next;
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
    private void Return(List<GroupEntry> group, string? failure)
    {
        string obstacle;
        var abandoned = new List<GroupEntry>(0); // allocates nothing if all went well
        lock (_lock)
        {
            _failure = failure;
            obstacle = ExplainWait();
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

    private sealed record RunningGroup(List<GroupEntry> Entries, long StartedAt);
}
