using Mesh.Primitives;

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
/// <param name="clock">Measures the rounds.</param>
internal sealed class ThreadQueue(QueueWaitLimit limit, IPoolThreads pool, TimeProvider clock) : IThreadPoolWorkItem
{
    /// <summary>A method may compute after an await, when the round no longer measures its time.</summary>
    public const int AwaitingCallsPerRound = 8;

    /// <summary>Quick calls can keep the pool busy for a long time, and need no queue. They bypass it after this many quick rounds.</summary>
    public const int QuickRoundsUntilOpen = 32;

    /// <summary>The pool is behind if a probe has not run when the next probe is due.</summary>
    public static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan QuickRound = TimeSpan.FromMilliseconds(5);

    /// <summary>The queue that has started the current call. The runtime reports each thread that enters or leaves the call's code.</summary>
    private static readonly AsyncLocal<ThreadQueue?> Starter = new(OnThreadSwitched);

    private static readonly Comparer<Waiter> ByLateness =
        Comparer<Waiter>.Create((left, right) => (left.Wait.LateAt, left.Number).CompareTo((right.Wait.LateAt, right.Number)));

    private readonly Lock _gate = new();
    private readonly SortedSet<Waiter> _waiting = new(ByLateness);
    private readonly LinkedList<Func<bool>> _threads = new(); // those that are inside a call from this queue, the latest first
    private readonly OverloadRule _rule = new();
    private readonly PoolProbe _probe = new();
    private long _probedAtTicks = long.MinValue;
    private long _added;
    private volatile bool _holdsCalls;
    private volatile bool _hasWaiters; // spares other calls the lock
    private TimeSpan? _roundQueuedAt; // null while the pool has no item of this queue
    private int _quickRounds; // in a row
    private int _occupiedThreads; // by the calls that this queue has started, also after an await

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
    /// <param name="wait">Includes the call's wait in the queue of its key or its service.</param>
    public void Add(IThreadWaiter call, QueueWait wait)
    {
        lock (_gate)
        {
            if (_waiting.Count == 0)
            {
                _rule.Restart();
            }

            _waiting.Add(new(call, wait, _added++));
            OnChanged();
        }
    }

    /// <summary>Called for each call of the service, because this queue has only one call of a key, and the others wait behind that call.</summary>
    public void OnCallArrived()
    {
        if (_hasWaiters)
        {
            lock (_gate)
            {
                _rule.OnArrived();
            }
        }
    }

    /// <summary>Called for each call of the service that has run.</summary>
    public void OnCallEnded(bool isAnswered)
    {
        if (_hasWaiters)
        {
            lock (_gate)
            {
                if (_waiting.Min is { } oldest)
                {
                    _rule.OnEnded(limit.Now, oldest.Wait, isAnswered);
                }
            }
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

    /// <summary>Marks the current execution context as that of a call from this queue.</summary>
    public void EnterCall() => Starter.Value = this;

    /// <summary>Runs one round.</summary>
    void IThreadPoolWorkItem.Execute()
    {
        var startedAt = clock.Monotonic();
        TimeSpan? queuedAt;
        lock (_gate)
        {
            (queuedAt, _roundQueuedAt) = (_roundQueuedAt, null);
        }

        var thread = new LinkedListNode<Func<bool>>(pool.WatchCurrentThread());
        var (hasStarted, awaiting) = (false, 0);
        while (awaiting < AwaitingCallsPerRound && (!hasStarted || clock.Monotonic() - startedAt < QuickRound) && TakeNext(thread) is { } call)
        {
            if (thread.List is null)
            {
                call.Reject();
                continue;
            }

            hasStarted = true;
            try
            {
                awaiting += call.Resume() ? 0 : 1;
            }
            finally
            {
                OnReturned(thread);
            }
        }

        if (hasStarted)
        {
            CountRound(isQuick: clock.Monotonic() - queuedAt < QuickRound);
        }
    }

    private static void OnThreadSwitched(AsyncLocalValueChangedArgs<ThreadQueue?> change)
    {
        if (Thread.CurrentThread.IsThreadPoolThread) // a thread that a method has created keeps no call waiting
        {
            change.PreviousValue?.AddOccupiedThreads(-1);
            change.CurrentValue?.AddOccupiedThreads(1);
        }
    }

    /// <summary>Returns a call that must be rejected, or a call that may start, for which it lists the thread; null if there is neither.</summary>
    private IThreadWaiter? TakeNext(LinkedListNode<Func<bool>> thread)
    {
        lock (_gate)
        {
            if (_waiting.Min is not { } next)
            {
                return null;
            }

            var (now, oldest) = (limit.Now, next.Wait);
            if (!_rule.Rejects(now, oldest))
            {
                if (AreProcessorsTaken())
                {
                    return null;
                }

                // Adaptive LIFO: a busy processor makes methods slow, so a call that starts just before the limit would answer too late.
                next = (_rule.HasGrown || _rule.IsOverloaded(now)) && oldest.IsHalfLate(now) ? _waiting.Max! : next;
                _threads.AddFirst(thread);
            }

            _waiting.Remove(next);
            OnChanged(); // queues the next round, because the call may keep this thread for a long time
            return next.Call;
        }
    }

    private void OnReturned(LinkedListNode<Func<bool>> thread)
    {
        lock (_gate)
        {
            _threads.Remove(thread);
            OnChanged();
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

    private void AddOccupiedThreads(int change)
    {
        lock (_gate)
        {
            _occupiedThreads += change;
            PauseWaitsBehindOtherCode();
        }
    }

    private void OnChanged()
    {
        _hasWaiters = _waiting.Count > 0;
        PauseWaitsBehindOtherCode();
        QueueRound();
    }

    /// <summary>If calls wait although no call has a thread, other code holds up the pool, and rejections would not help.</summary>
    private void PauseWaitsBehindOtherCode() => limit.SetPaused(_waiting.Count > 0 && _threads.Count == 0 && _occupiedThreads == 0);

    private void QueueRound()
    {
        if (_roundQueuedAt is null && _waiting.Count > 0)
        {
            pool.Queue(this);
            _roundQueuedAt = clock.Monotonic();
        }
    }

    private sealed record Waiter(IThreadWaiter Call, QueueWait Wait, long Number);

    private sealed class PoolProbe : IThreadPoolWorkItem
    {
        public bool IsWaiting { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public void Execute() => IsWaiting = false;
    }
}

/// <summary>A call in a <see cref="ThreadQueue"/>.</summary>
internal interface IThreadWaiter
{
    /// <summary>Runs the call on the current thread.</summary>
    /// <returns>Whether the call will run no more code of the application.</returns>
    bool Resume();

    /// <summary>Answers that the service is overloaded.</summary>
    void Reject();
}
