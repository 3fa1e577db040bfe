using System.Globalization;
using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>
/// Measures how starved this node is: how late its checks are, how long a work item waits for the thread pool, and how long
/// garbage collections paused it. For a single caller; one work item is in the pool at a time, without allocation.
/// </summary>
internal sealed class StarvationProbe(TimeProvider clock, TimeSpan tick) : IThreadPoolWorkItem
{
    private TimeSpan _measuredAt;
    private TimeSpan _paused;
    private long _queuedAt; // ticks; 0 while no item is in the pool
    private long _waited; // ticks that the last item waited

    /// <summary>Raised after each measurement, on the caller's thread.</summary>
    public event Action<Starvation>? Measured;

    /// <summary>Begins to measure: what delayed this node until now, such as its own start, does not count.</summary>
    public void Start() => (_measuredAt, _paused) = (clock.Monotonic(), GC.GetTotalPauseDuration());

    /// <summary>Returns the delays of this node since the last call, or since <see cref="Start"/>.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="dueAt">When this call was due.</param>
    public Starvation Measure(TimeSpan now, TimeSpan dueAt)
    {
        var late = now - (dueAt > _measuredAt ? dueAt : _measuredAt) - tick; // timers may be a little late, and several calls late together
        _measuredAt = now;
        var before = _paused;
        _paused = GC.GetTotalPauseDuration();
        var starvation = new Starvation(late > TimeSpan.Zero ? late : TimeSpan.Zero, Waited(now), _paused - before);
        Measured?.Invoke(starvation);
        return starvation;
    }

    /// <summary>Called when the thread pool runs the work item.</summary>
    public void Execute()
    {
        Volatile.Write(ref _waited, clock.Monotonic().Ticks - Volatile.Read(ref _queuedAt));
        Volatile.Write(ref _queuedAt, 0);
    }

    private TimeSpan Waited(TimeSpan now)
    {
        var queuedAt = Volatile.Read(ref _queuedAt);
        if (queuedAt != 0)
        {
            return new TimeSpan(now.Ticks - queuedAt); // still waiting
        }

        var waited = Volatile.Read(ref _waited);
        Volatile.Write(ref _queuedAt, now.Ticks);
        WorkPool.Queue(this, preferLocal: false);
        return new TimeSpan(Math.Max(0, waited));
    }
}

/// <summary>The delays of this node.</summary>
/// <param name="Late">How late its check was.</param>
/// <param name="PoolWait">How long a work item waited for the thread pool.</param>
/// <param name="Paused">How long garbage collections paused it.</param>
internal readonly record struct Starvation(TimeSpan Late, TimeSpan PoolWait, TimeSpan Paused)
{
    public TimeSpan Worst => Max(Late, Max(PoolWait, Paused));

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"timer delay {Late.TotalMilliseconds:0} ms, thread pool delay {PoolWait.TotalMilliseconds:0} ms, garbage collection pauses "
        + $"{Paused.TotalMilliseconds:0} ms");

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;
}
