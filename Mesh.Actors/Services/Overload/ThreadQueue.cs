namespace Mesh.Services;

/// <summary>
/// Holds the calls of one service while the thread pool or the processors are busy, and starts a few of them in each round of the pool.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Without this queue, calls would wait inside the pool or the operating system, where no limit applies, and where they delay commits,
/// replies and rejections. A round is one pass through the pool's queue, in which this object has one work item. Decision 60 gives the
/// reasons.
/// </remarks>
/// <param name="limit">The limit of the service.</param>
/// <param name="pool">Runs the rounds.</param>
internal sealed class ThreadQueue(QueueWaitLimit limit, IPoolThreads pool) : IThreadPoolWorkItem
{
    /// <summary>A method may compute after an await, when the round no longer measures its time.</summary>
    public const int AwaitingCallsPerRound = 8;

    /// <summary>Quick calls can keep the pool busy for a long time, and need no queue. They bypass it after this many quick rounds.</summary>
    public const int QuickRoundsUntilOpen = 32;

    /// <summary>The pool is behind if a probe has not run when the next probe is due.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan QuickRound = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiting = new(); // the longest total wait first
    private readonly LinkedList<Func<bool>> _threads = new(); // those that are inside a call from this queue, the latest first
    private readonly WaitMeter _meter = new(limit);
    private readonly PoolProbe _probe = new();
    private long _probedAtTicks = long.MinValue;
    private volatile bool _holdsCalls;
    private TimeSpan? _roundQueuedAt; // null while the pool has no item of this queue
    private int _quickRounds; // in a row
    private int _methods; // those that this queue has started, and that have not ended

    /// <summary>Whether a call must be added to this queue instead of running.</summary>
    public bool HoldsCalls => _holdsCalls;

    /// <summary>Finds out whether the pool is busy. Called when a call begins, because a timer would need the pool.</summary>
    public void Probe(TimeSpan now)
    {
        var probedAt = Volatile.Read(ref _probedAtTicks);
        if (now.Ticks < probedAt + ProbeInterval.Ticks || Interlocked.CompareExchange(ref _probedAtTicks, now.Ticks, probedAt) != probedAt)
        {
            return;
        }

        var isBehind = _probe.IsWaiting;
        lock (_gate)
        {
            _holdsCalls = isBehind || pool.Busy > pool.MaxComputing || (_holdsCalls && _waiting.Count > 0);
            _quickRounds = 0;
        }

        if (!isBehind)
        {
            _probe.IsWaiting = true;
            pool.Queue(_probe);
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
            var waiter = new Waiter(call, _meter.Total, WaitsSince: _meter.Total - earlierWait);
            var older = _waiting.Last;
            while (older is not null && older.Value.WaitsSince > waiter.WaitsSince)
            {
                older = older.Previous;
            }

            _ = older is null ? _waiting.AddFirst(waiter) : _waiting.AddAfter(older, waiter);
            QueueRound();
        }
    }

    /// <summary>Called every few milliseconds, because nothing reports that a computing thread has blocked, or that a wait is over.</summary>
    public void Sweep()
    {
        lock (_gate)
        {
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
        TimeSpan? queuedAt;
        lock (_gate)
        {
            (queuedAt, _roundQueuedAt) = (_roundQueuedAt, null);
        }

        var thread = new LinkedListNode<Func<bool>>(pool.WatchCurrentThread());
        var (hasStarted, awaiting) = (false, 0);
        while (awaiting < AwaitingCallsPerRound && (!hasStarted || limit.Now - startedAt < QuickRound) && TakeNext(thread) is var (call, wait))
        {
            hasStarted |= thread.List is not null;
            try
            {
                awaiting += call.Resume(wait) ? 0 : 1;
            }
            finally
            {
                OnReturned(thread);
            }
        }

        if (hasStarted)
        {
            CountRound(isQuick: limit.Now - queuedAt < QuickRound);
        }
    }

    /// <summary>Returns a call that must be rejected, or a call that may start on the given thread; null if there is neither.</summary>
    private (IThreadWaiter Call, TimeSpan Wait)? TakeNext(LinkedListNode<Func<bool>> thread)
    {
        lock (_gate)
        {
            if (_waiting.First is not { } next)
            {
                return null;
            }

            CountWait();
            var oldestWait = _meter.Total - next.Value.WaitsSince;
            if (oldestWait < limit.Max)
            {
                if (AreProcessorsTaken())
                {
                    return null;
                }

                // Adaptive LIFO: a busy processor makes methods slow, so a call that starts just before the limit would answer too late.
                next = oldestWait > limit.Max / 2 ? _waiting.Last! : next;
                _threads.AddFirst(thread);
            }

            _waiting.Remove(next);
            QueueRound(); // now, because the call may keep this thread for a long time
            return (next.Value.Call, _meter.Total - next.Value.MeterAtEntry);
        }
    }

    private void OnReturned(LinkedListNode<Func<bool>> thread)
    {
        lock (_gate)
        {
            thread.List?.Remove(thread);
            QueueRound();
        }
    }

    private void CountRound(bool isQuick)
    {
        lock (_gate)
        {
            _quickRounds = isQuick ? _quickRounds + 1 : 0;
            _holdsCalls &= _quickRounds < QuickRoundsUntilOpen;
        }
    }

    /// <summary>Asks only the latest threads, because each question is a system call, and hundreds of threads can be blocked.</summary>
    private bool AreProcessorsTaken() =>
        _threads.Count >= pool.MaxComputing && _threads.Take(4 * pool.MaxComputing).Count(isComputing => isComputing()) >= pool.MaxComputing;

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
        if (_roundQueuedAt is null && _waiting.Count > 0)
        {
            pool.Queue(this);
            _roundQueuedAt = limit.Now;
        }
    }

    /// <summary>Both times are readings of the meter. <paramref name="WaitsSince"/> includes the call's wait in an earlier queue.</summary>
    private readonly record struct Waiter(IThreadWaiter Call, TimeSpan MeterAtEntry, TimeSpan WaitsSince);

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
    /// <returns>Whether the call will run no more code of the application.</returns>
    bool Resume(TimeSpan threadWait);
}
