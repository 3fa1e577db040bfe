namespace Mesh.TestKit.Time;

/// <summary>
/// The clock of heartbeats, leases and elections. It advances only when <see cref="Advance"/> is called, so a busy machine can't make nodes
/// suspect each other. Thread-safe.
/// </summary>
/// <param name="start">The date at the start.</param>
internal sealed class ClusterTime(DateTimeOffset start) : TimeProvider
{
    /// <summary>Some components take zero for "never".</summary>
    private static readonly TimeSpan Origin = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly PriorityQueue<(Timer Timer, int Setting), (TimeSpan Due, long Order)> _due = new();
    private long _now = Origin.Ticks;
    private long _order;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    /// <summary>How much time has passed.</summary>
    public TimeSpan Elapsed => new TimeSpan(GetTimestamp()) - Origin;

    public override long GetTimestamp() => Volatile.Read(ref _now);

    public override DateTimeOffset GetUtcNow() => start + Elapsed;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Lets time pass, and runs on this thread what is due, in its order. For one caller at a time.</summary>
    public void Advance(TimeSpan time)
    {
        var end = new TimeSpan(GetTimestamp()) + time;
        while (TakeDue(end) is { } next)
        {
            next.Timer.Elapse(next.Setting);
        }

        Volatile.Write(ref _now, end.Ticks);
    }

    /// <summary>Lets time pass without running timers, as if all nodes were paused. The next <see cref="Advance"/> runs them late.</summary>
    public void Skip(TimeSpan time) => Interlocked.Add(ref _now, time.Ticks);

    private (Timer Timer, int Setting)? TakeDue(TimeSpan end)
    {
        lock (_gate)
        {
            if (!_due.TryPeek(out _, out var first) || first.Due > end)
            {
                return null;
            }

            Volatile.Write(ref _now, Math.Max(_now, first.Due.Ticks));
            return _due.Dequeue();
        }
    }

    private sealed class Timer(ClusterTime time, TimerCallback callback, object? state) : ITimer
    {
        private int _setting; // changes invalidate what was planned before; under the clock's gate
        private TimeSpan _period;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (time._gate)
            {
                _setting++;
                _period = period;
                PlanLocked(dueTime);
            }

            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        public void Elapse(int setting)
        {
            lock (time._gate)
            {
                if (setting != _setting)
                {
                    return;
                }

                PlanLocked(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan);
            }

            callback(state);
        }

        private void PlanLocked(TimeSpan due)
        {
            if (due >= TimeSpan.Zero)
            {
                time._due.Enqueue((this, _setting), (new TimeSpan(time._now) + due, time._order++));
            }
        }
    }
}
