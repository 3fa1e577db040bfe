namespace Mesh.Routing;

/// <summary>
/// Decides which ordered call runs next. A key runs one call at a time, and the keys take turns. Pure, and not thread-safe.
/// </summary>
/// <param name="maxRunning">The maximum number of calls that run at the same time.</param>
internal sealed class KeyBacklog<T>(int maxRunning)
{
    private readonly Dictionary<string, Queue<T>> _waiting = []; // has a key as long as that key has a call
    private readonly Queue<string> _ready = []; // the keys that have a waiting call, and no running call

    /// <summary>The number of calls that wait or run.</summary>
    public int Count { get; private set; }

    public int Running { get; private set; }

    /// <summary>The number of running calls that do not count toward the maximum. Each still keeps its key's turn.</summary>
    public int SetAside { get; set; }

    /// <summary>The keys that have a call.</summary>
    public IEnumerable<string> Keys => _waiting.Keys;

    /// <summary>Queues a call, unless that would exceed the limit.</summary>
    public bool TryAdd(string key, T call, BacklogLimit limit)
    {
        _waiting.TryGetValue(key, out var queue);
        if (Count >= limit.Total || (Count >= limit.Free && queue?.Count >= limit.Share))
        {
            return false;
        }

        if (queue is null)
        {
            _waiting[key] = queue = new(1);
            _ready.Enqueue(key);
        }

        queue.Enqueue(call);
        Count++;
        return true;
    }

    /// <summary>Returns a call that may start; null if there is none. Each <see cref="TryAdd"/> or <see cref="End"/> allows at most one.</summary>
    public (string Key, T Call)? StartNext()
    {
        if (Running - SetAside >= maxRunning || !_ready.TryDequeue(out var key))
        {
            return null;
        }

        Running++;
        return (key, _waiting[key].Dequeue());
    }

    /// <summary>Records that the running call of a key has ended.</summary>
    public void End(string key)
    {
        Running--;
        Count--;
        if (_waiting[key].Count > 0)
        {
            _ready.Enqueue(key);
        }
        else
        {
            _waiting.Remove(key);
        }
    }

    /// <summary>Removes the calls that have not started, and returns them. The calls of each key are in their order.</summary>
    public List<T> TakeWaiting()
    {
        var taken = new List<T>(Count - Running);
        foreach (var queue in _waiting.Values)
        {
            taken.AddRange(queue);
            queue.Clear();
        }

        while (_ready.TryDequeue(out var key))
        {
            _waiting.Remove(key);
        }

        Count = Running;
        return taken;
    }
}

/// <summary>Which calls a <see cref="KeyBacklog{T}"/> accepts.</summary>
/// <param name="Free">Below this number of calls, a key can have any part of them.</param>
/// <param name="Share">From then on, a key is refused if it has this many waiting calls.</param>
/// <param name="Total">At this number of calls, every key is refused.</param>
/// <param name="Refusal">Tells a sender about the limit.</param>
internal sealed record BacklogLimit(int Free, int Share, int Total, string Refusal)
{
    public static BacklogLimit None { get; } = new(int.MaxValue, int.MaxValue, int.MaxValue, "");
}
