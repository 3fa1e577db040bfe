using Mesh.Keys;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>
/// Limits how many starts of a workflow commit their asks to one limit at a time. The other starts wait, and their partitions take turns.
/// Thread-safe.
/// </summary>
/// <remarks>The service's <c>queue-limit</c> bounds the waiting calls, and <see cref="NoticePacing"/> bounds the sent starts.</remarks>
/// <param name="service">The workflow.</param>
/// <param name="places">The number of starts that commit at a time.</param>
/// <param name="clock">The clock of the time limits.</param>
/// <param name="log">The node's log.</param>
/// <param name="schedule">Continues a start on another thread.</param>
internal sealed class StartGate(string service, int places, TimeProvider clock, ThrottledLog log, Action<IThreadPoolWorkItem> schedule)
{
    /// <summary>A place is free again after this time, because a commit that fails does not report its end.</summary>
    public static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(1);

    /// <summary>The number of waiting starts of one partition from which the partition is logged.</summary>
    private const int LoggedBacklog = 100;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedList<Waiter>> _waiters = []; // has exactly the partitions of _turns
    private readonly Queue<string> _turns = new();
    private int _taken;
    private int _waiting;
    private bool _isPaused;

    /// <summary>The number of starts that wait.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>Waits for a place. Returns the action that frees the place.</summary>
    /// <remarks>After half of its time, a call continues without a place, so that the gate makes no call miss its deadline.</remarks>
    /// <param name="partition">See <see cref="StepOptions.Partition"/>.</param>
    /// <param name="timeLeft">The time until the call's deadline.</param>
    public async ValueTask<Action> EnterAsync(string partition, TimeSpan timeLeft)
    {
        if (TakePlaceOrQueue(partition, out var count) is not { } waiter)
        {
            return HoldPlace();
        }

        if (count >= LoggedBacklog)
        {
            log.Of(service).PartitionQueued(count, service, partition);
        }

        var maxWait = TimeSpan.FromTicks(Math.Clamp(timeLeft.Ticks / 2, 0, MaxWait.Ticks));
        using var timer = clock.CreateTimer(_ => StopWaiting(waiter), null, maxWait, Timeout.InfiniteTimeSpan);
        await waiter.Value.Task.ConfigureAwait(false);
        if (!waiter.Value.HasPlace)
        {
            return static () => { };
        }

        return HoldPlace();
    }

    /// <summary>Gives out no places until <see cref="Resume"/> is called.</summary>
    public void Pause()
    {
        lock (_lock)
        {
            _isPaused = true;
        }
    }

    public void Resume()
    {
        lock (_lock)
        {
            _isPaused = false;
        }

        AdmitWaiters();
    }

    /// <summary>Returns null if the start has got a place.</summary>
    private LinkedListNode<Waiter>? TakePlaceOrQueue(string partition, out int waitingInPartition)
    {
        lock (_lock)
        {
            waitingInPartition = 0;
            if (!_isPaused && _taken < places && _waiting == 0)
            {
                _taken++;
                return null;
            }

            if (!_waiters.TryGetValue(partition, out var queue))
            {
                _waiters[partition] = queue = new();
                _turns.Enqueue(partition);
            }

            _waiting++;
            waitingInPartition = queue.Count + 1;
            return queue.AddLast(new Waiter());
        }
    }

    private Action HoldPlace()
    {
        var isFreed = 0;
        var timer = clock.CreateTimer(_ => Free(), null, MaxHold, Timeout.InfiniteTimeSpan);
        return () =>
        {
            timer.Dispose();
            Free();
        };

        void Free()
        {
            if (Interlocked.Exchange(ref isFreed, 1) != 0)
            {
                return;
            }

            lock (_lock)
            {
                _taken--;
            }

            AdmitWaiters();
        }
    }

    private void AdmitWaiters()
    {
        while (GivePlaceToNext() is { } next)
        {
            schedule(next);
        }
    }

    /// <summary>Gives a place to the first waiter of the next partition. Returns null if no start waits, or if no place is available.</summary>
    private Waiter? GivePlaceToNext()
    {
        lock (_lock)
        {
            while (!_isPaused && _taken < places && _turns.TryDequeue(out var partition))
            {
                var queue = _waiters[partition];
                if (queue.First?.Value is not { } next)
                {
                    _waiters.Remove(partition);
                    continue;
                }

                queue.RemoveFirst();
                _turns.Enqueue(partition);
                _waiting--;
                _taken++;
                next.HasPlace = true;
                return next;
            }

            return null;
        }
    }

    private void StopWaiting(LinkedListNode<Waiter> waiter)
    {
        lock (_lock)
        {
            if (waiter.List is not { } queue)
            {
                return; // the start has just got a place
            }

            queue.Remove(waiter);
            _waiting--;
        }

        schedule(waiter.Value);
    }

    private sealed class Waiter : TaskCompletionSource, IThreadPoolWorkItem
    {
        public bool HasPlace { get; set; }

        public void Execute() => SetResult();
    }
}
