namespace Mesh.Routing;

/// <summary>
/// Decides which ordered call runs next. A key runs one call at a time, and the keys take turns. Pure, and not thread-safe.
/// </summary>
/// <param name="places">A call needs one of these places to start. It keeps the place until it ends, or is set aside.</param>
internal sealed class KeyBacklog<T>(int places)
{
    private readonly Dictionary<string, Queue<T>> _waiting = []; // has a key as long as that key has a call
    private readonly Queue<string> _ready = []; // the keys that have a waiting call, and no running call
    private readonly HashSet<string> _placed = []; // the keys whose running call has a place
    private readonly HashSet<string> _skipped = []; // the held keys whose turn has come; they are not in _ready
    private HashSet<string>? _held = []; // null holds every key

    /// <summary>The number of calls that wait or run.</summary>
    public int Count { get; private set; }

    public int Running { get; private set; }

    /// <summary>The number of running calls that have given up their places. Each still keeps its key's turn.</summary>
    public int SetAside => Running - _placed.Count;

    /// <summary>Whether a key waits only because all places are taken.</summary>
    public bool LacksPlace => _placed.Count >= places && _ready.Count > 0;

    /// <summary>The keys whose calls wait because of <see cref="Hold"/>.</summary>
    public IEnumerable<string> HeldKeys => _held is null ? _ready.Concat(_skipped) : _skipped;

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
        while (_held is not null && _placed.Count < places && _ready.TryDequeue(out var key))
        {
            if (_held.Contains(key))
            {
                _skipped.Add(key);
                continue;
            }

            Running++;
            _placed.Add(key);
            return (key, _waiting[key].Dequeue());
        }

        return null;
    }

    /// <summary>Starts no call of the given keys, or of any key if the set is null. Releases all other keys.</summary>
    public void Hold(HashSet<string>? keys)
    {
        _held = keys;
        foreach (var key in _skipped.Where(key => keys?.Contains(key) == false).ToList())
        {
            _skipped.Remove(key);
            _ready.Enqueue(key);
        }
    }

    /// <summary>Frees the place of a key's running call, unless too many calls are set aside. Returns whether the call has no place.</summary>
    public bool TrySetAside(string key, int maxSetAside) => !_placed.Contains(key) || (SetAside < maxSetAside && _placed.Remove(key));

    /// <summary>Frees all places, unless too many calls would then be set aside.</summary>
    public void SetAsideAll(int maxSetAside)
    {
        if (Running <= maxSetAside)
        {
            _placed.Clear();
        }
    }

    /// <summary>Records that the running call of a key has ended.</summary>
    public void End(string key)
    {
        Running--;
        Count--;
        _placed.Remove(key);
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

        foreach (var key in _ready.Concat(_skipped))
        {
            _waiting.Remove(key);
        }

        _ready.Clear();
        _skipped.Clear();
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
