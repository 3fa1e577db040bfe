using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// Limits how many keys of a service run background work (messages, events and reminders) at the same time. The other keys wait here, in
/// order of arrival, and use no place in the service's request queue. Thread-safe.
/// </summary>
/// <param name="limit">The number of slots.</param>
/// <param name="schedule">Runs the work of a key that has been given a slot, on another thread.</param>
/// <param name="clock">Measures how long keys wait.</param>
internal sealed class BackgroundSlots(int limit, Action<IThreadPoolWorkItem> schedule, TimeProvider clock)
{
    /// <summary>The maximum number of waiting keys. The work of further keys stays in the store, where a later sweep finds it.</summary>
    public const int MaxWaiting = 10_000;

    private static readonly TimeSpan RecentWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Queue<(IThreadPoolWorkItem Work, TimeSpan Since)> _waiting = new();
    private TimeSpan? _lastQueuedAt;
    private int _running;
    private int _contestedReleases;

    /// <summary>The workers that share the slots; null if only keys run the service's jobs.</summary>
    public IJobWorkers? Workers { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The number of slots.</summary>
    public int Limit => limit;

    /// <summary>The number of slots in use, and of keys that wait for a slot.</summary>
    public (int Running, int Waiting) Count
    {
        get
        {
            lock (_lock)
            {
                return (_running, _waiting.Count);
            }
        }
    }

    /// <summary>How long the first key in the queue has been waiting; zero if no key has had to wait recently.</summary>
    /// <remarks>A queue of short work is often empty for a moment. The time since its last key arrived then bounds that key's wait.</remarks>
    public TimeSpan LongestWait
    {
        get
        {
            lock (_lock)
            {
                var now = clock.Monotonic();
                if (_waiting.TryPeek(out var first))
                {
                    return now - first.Since;
                }

                return now - _lastQueuedAt is { } wait && wait < RecentWait ? wait : TimeSpan.Zero;
            }
        }
    }

    /// <summary>Takes a slot, or queues the work until a slot is free. <see cref="Release"/> must follow unless the queue is full.</summary>
    /// <param name="work">Scheduled later if the result is <see cref="Entry.Waits"/>; otherwise not used.</param>
    public Entry Acquire(IThreadPoolWorkItem work)
    {
        lock (_lock)
        {
            if (_running < limit)
            {
                _running++;
                return Entry.Begins;
            }

            if (_waiting.Count == MaxWaiting)
            {
                return Entry.Full;
            }

            _lastQueuedAt = clock.Monotonic();
            _waiting.Enqueue((work, _lastQueuedAt.Value));
            return Entry.Waits;
        }
    }

    /// <summary>Tries to take a slot for work that is still being stored. After a success, <see cref="Release"/> must follow.</summary>
    /// <remarks>Half of the slots stay free, so that a commit that hangs cannot stop the service's other keys.</remarks>
    public bool TryReserve() => TryAcquireBelow(limit / 2);

    /// <summary>Takes a slot if one is free. After a success, <see cref="Release"/> must follow.</summary>
    public bool TryAcquire() => TryAcquireBelow(limit);

    /// <summary>Passes a slot to the key that has waited longest. While jobs wait too, they get every second slot.</summary>
    public void Release()
    {
        if (Workers is { } workers && Count.Waiting > 0 && Interlocked.Increment(ref _contestedReleases) % 2 == 0 && workers.TryAdoptSlot())
        {
            return;
        }

        if (PassOn() is { } next)
        {
            schedule(next);
        }
        else
        {
            Workers?.OnSlotFreed();
        }
    }

    private IThreadPoolWorkItem? PassOn()
    {
        lock (_lock)
        {
            if (_waiting.TryDequeue(out var next))
            {
                return next.Work;
            }

            _running--;
            return null;
        }
    }

    private bool TryAcquireBelow(int count)
    {
        lock (_lock)
        {
            if (_running >= count)
            {
                return false;
            }

            _running++;
            return true;
        }
    }
}
