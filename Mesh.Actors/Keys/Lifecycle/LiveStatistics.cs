namespace Mesh.Keys;

/// <summary>Counts the timers and live objects of one service on this node. Thread-safe.</summary>
internal sealed class LiveStatistics
{
    private long _timers;
    private long _objects;
    private long _keptKeys;
    private long _ticks;
    private long _failedTicks;
    private long _skippedTicks;

    public long Timers => Volatile.Read(ref _timers);

    public long Objects => Volatile.Read(ref _objects);

    public long KeptKeys => Volatile.Read(ref _keptKeys);

    /// <summary>The ticks that have succeeded.</summary>
    public long Ticks => Volatile.Read(ref _ticks);

    public long FailedTicks => Volatile.Read(ref _failedTicks);

    public long SkippedTicks => Volatile.Read(ref _skippedTicks);

    public void AddTimers(int change) => Interlocked.Add(ref _timers, change);

    public void AddObjects(int change) => Interlocked.Add(ref _objects, change);

    public void AddKeptKeys(int change) => Interlocked.Add(ref _keptKeys, change);

    public void OnTick(bool hasSucceeded) => Interlocked.Increment(ref hasSucceeded ? ref _ticks : ref _failedTicks);

    public void OnTicksSkipped(long count) => Interlocked.Add(ref _skippedTicks, count);
}
