namespace Mesh.Services;

/// <summary>
/// Holds the calls of one service while the thread pool is behind with its work, and starts a few of them in each round of the pool.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Without this queue, calls would wait inside the pool, where no limit applies, and where they delay commits, replies and rejections.
/// A round is one pass through the pool's queue, in which this object has one work item. Decision 61 gives the reasons.
/// </remarks>
/// <param name="limit">The limit of the service.</param>
/// <param name="queueWork">Adds an item to the end of the pool's queue.</param>
internal sealed class ThreadQueue(QueueWaitLimit limit, Action<IThreadPoolWorkItem> queueWork) : IThreadPoolWorkItem
{
    /// <summary>A method may compute after an await, when the round no longer measures its time.</summary>
    public const int CallsPerRound = 8;

    /// <summary>Callers that call in a loop never let the queue become empty, so it also opens after this many quick rounds.</summary>
    public const int QuickRoundsUntilOpen = 32;

    /// <summary>The pool is behind if a probe has waited this long. This is also the interval of the probes.</summary>
    public static readonly TimeSpan LateAfter = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan QuickRound = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private readonly LinkedList<(IThreadWaiter Call, TimeSpan EnteredAt, TimeSpan EarlierWait)> _waiting = new();
    private readonly WaitMeter _meter = new(limit);
    private readonly PoolProbe _probe = new();
    private long _probedAtTicks = long.MinValue;
    private volatile bool _holdsCalls;
    private TimeSpan? _roundQueuedAt; // null while the pool has no item of this queue
    private int _quickRounds; // in a row
    private int _methods; // those that this queue has started, and that still run

    /// <summary>Whether a call must be added to this queue instead of running.</summary>
    public bool HoldsCalls => _holdsCalls;

    /// <summary>Finds out whether the pool is behind. Called when a call begins, because a timer would need the pool.</summary>
    public void Probe(TimeSpan now)
    {
        var probedAt = Volatile.Read(ref _probedAtTicks);
        if (now.Ticks < probedAt + LateAfter.Ticks || Interlocked.CompareExchange(ref _probedAtTicks, now.Ticks, probedAt) != probedAt)
        {
            return;
        }

        if (!_probe.IsWaiting)
        {
            _probe.IsWaiting = true;
            queueWork(_probe);
            return;
        }

        lock (_gate)
        {
            (_holdsCalls, _quickRounds) = (true, 0);
            QueueRound(); // also opens the queue again if no call comes
        }
    }

    /// <summary>Adds a call that could start.</summary>
    /// <param name="call">The call.</param>
    /// <param name="earlierWait">How long the call has waited in the queue of its key or its service.</param>
    public void Add(IThreadWaiter call, TimeSpan earlierWait)
    {
        lock (_gate)
        {
            CountWait();
            _waiting.AddLast((call, _meter.Total, earlierWait));
            QueueRound();
        }
    }

    /// <summary>Called when the method of a call from this queue begins. Waits count only while such a method runs.</summary>
    public void OnMethodBegan() => ChangeMethods(1);

    public void OnMethodEnded() => ChangeMethods(-1);

    /// <summary>Runs one round.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        var startedAt = limit.Now;
        lock (_gate)
        {
            _quickRounds = startedAt - _roundQueuedAt < QuickRound ? _quickRounds + 1 : 0;
            _roundQueuedAt = null;
            _holdsCalls = _waiting.Count > 0 && _quickRounds < QuickRoundsUntilOpen;
            if (_waiting.Count > 0)
            {
                QueueRound(); // first, because a call may block this thread
            }
        }

        var started = 0;
        while (started < CallsPerRound && (started == 0 || limit.Now - startedAt < QuickRound) && TryTake(out var call, out var wait, out var isOver))
        {
            started += isOver ? 0 : 1;
            call.Resume(wait);
        }
    }

    private bool TryTake(out IThreadWaiter call, out TimeSpan wait, out bool isOverLimit)
    {
        lock (_gate)
        {
            if (_waiting.First is not { } oldest)
            {
                (call, wait, isOverLimit) = (null!, default, false);
                return false;
            }

            CountWait();
            var oldestWait = _meter.Total - oldest.Value.EnteredAt;

            // Adaptive LIFO: a busy processor makes methods slow, so a call that starts just before the limit would answer too late.
            var next = oldestWait > limit.Max / 2 && oldestWait + oldest.Value.EarlierWait < limit.Max ? _waiting.Last! : oldest;
            _waiting.Remove(next);
            (call, wait) = (next.Value.Call, _meter.Total - next.Value.EnteredAt);
            isOverLimit = wait + next.Value.EarlierWait >= limit.Max;
            return true;
        }
    }

    private void ChangeMethods(int change)
    {
        lock (_gate)
        {
            CountWait();
            _methods += change;
        }
    }

    private void CountWait() => _meter.Advance(_methods > 0 && limit.IsWarm);

    private void QueueRound()
    {
        if (_roundQueuedAt is null)
        {
            queueWork(this);
            _roundQueuedAt = limit.Now;
        }
    }

    private sealed class PoolProbe : IThreadPoolWorkItem
    {
        public bool IsWaiting { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void Execute() => IsWaiting = false;
    }
}

/// <summary>A call in a <see cref="ThreadQueue"/>.</summary>
internal interface IThreadWaiter
{
    /// <summary>Runs the call on the current thread, or rejects the call if its waits have reached the limit.</summary>
    /// <param name="threadWait">How long the call has waited for this thread behind other calls.</param>
    void Resume(TimeSpan threadWait);
}
