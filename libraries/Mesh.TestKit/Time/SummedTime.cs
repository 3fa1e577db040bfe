using System.Collections.Immutable;

namespace Mesh.TestKit.Time;

/// <summary>
/// A clock that moves when any of several clocks does. When one of them jumps, a periodic timer fires once, not for each period.
/// Thread-safe.
/// </summary>
internal sealed class SummedTime : TimeProvider
{
    /// <summary>
    /// Timers of the system are this exact; a shorter wait would only repeat. And with none, a fake clock would call back at once, under
    /// the timer's lock.
    /// </summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);

    private readonly ImmutableArray<(TimeProvider Clock, long Start)> _parts;

    /// <param name="date">The clock that has the date.</param>
    /// <param name="others">The other clocks.</param>
    public SummedTime(TimeProvider date, params IEnumerable<TimeProvider> others) =>
        _parts = [.. others.Prepend(date).Select(clock => (clock, clock.GetTimestamp()))];

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp()
    {
        var ticks = TimeSpan.TicksPerDay;
        foreach (var (clock, start) in _parts)
        {
            ticks += clock.GetElapsedTime(start).Ticks;
        }

        return ticks;
    }

    public override DateTimeOffset GetUtcNow() => _parts[0].Clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer : ITimer
    {
        private readonly Lock _gate = new();
        private readonly SummedTime _time;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private readonly ImmutableArray<ITimer> _timers;
        private TimeSpan _period;
        private long? _dueAt;

        public Timer(SummedTime time, TimerCallback callback, object? state)
        {
            (_time, _callback, _state) = (time, callback, state);
            _timers =
            [
                .. time._parts.Select(part =>
                    part.Clock.CreateTimer(_ => CheckDue(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan)),
            ];
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_gate)
            {
                _period = period;
                PlanLocked(dueTime);
            }

            return true;
        }

        public void Dispose()
        {
            lock (_gate)
            {
                _dueAt = null;
            }

            foreach (var timer in _timers)
            {
                timer.Dispose();
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private void CheckDue()
        {
            lock (_gate)
            {
                if (_dueAt is not { } dueAt)
                {
                    return;
                }

                if (new TimeSpan(dueAt - _time.GetTimestamp()) is var left && left > TimeSpan.Zero)
                {
                    WakeLocked(left); // another clock has moved a part of the way
                    return;
                }

                PlanLocked(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan);
            }

            _callback(_state);
        }

        private void PlanLocked(TimeSpan due)
        {
            _dueAt = due < TimeSpan.Zero ? null : _time.GetTimestamp() + due.Ticks;
            WakeLocked(due);
        }

        private void WakeLocked(TimeSpan after)
        {
            var wait = after >= TimeSpan.Zero && after < Shortest ? Shortest : after;
            foreach (var timer in _timers)
            {
                timer.Change(wait, Timeout.InfiniteTimeSpan);
            }
        }
    }
}
