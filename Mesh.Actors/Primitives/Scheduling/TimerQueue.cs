namespace Mesh.Primitives;

/// <summary>What is scheduled, in the order in which it is due. Times are readings of one monotonic clock. Not thread-safe.</summary>
/// <remarks>
/// Time is divided into ticks, as Akka's own scheduler has them: what is due runs at the end of its tick, and what is due in one
/// tick runs together. Ticks without work don't exist.
/// <para>
/// Work that repeats at full seconds or fractions of them is shifted onto common ticks: each run is up to one tick later, until the
/// time is a multiple of the fraction. So an idle node wakes only a few times a second for all its periodic work.
/// </para>
/// </remarks>
/// <param name="tick">How late work may be.</param>
internal sealed class TimerQueue(TimeSpan tick)
{
    /// <summary>With more, work that falls on the same ticks would delay requests.</summary>
    private const int MaxAligned = 128;

    private const int MinSweepAt = 1_024;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromDays(36_500); // sums of times don't overflow

    private readonly PriorityQueue<ScheduledWork, (TimeSpan DueAt, long Order)> _work = new();
    private long _order; // what is due at the same time runs in the order in which it was added
    private int _sweepAt = MinSweepAt; // twice what the last sweep left, so that sweeps cost little for each timer

    /// <summary>How much work is kept, with some that was cancelled.</summary>
    public int Count => _work.Count;

    /// <summary>When to call <see cref="TakeDue"/> next; null without work.</summary>
    public TimeSpan? WakeAt
    {
        get
        {
            while (_work.TryPeek(out var first, out var at))
            {
                if (!first.IsOver)
                {
                    return RoundUp(at.DueAt, tick);
                }

                _work.Dequeue();
            }

            return null;
        }
    }

    /// <param name="work">The work.</param>
    /// <param name="now">The current time.</param>
    /// <param name="delay">Time until its first run; a negative one counts as zero.</param>
    public void Add(ScheduledWork work, TimeSpan now, TimeSpan delay) =>
        Add(work, now + (delay < TimeSpan.Zero ? TimeSpan.Zero : delay > MaxDelay ? MaxDelay : delay));

    /// <summary>Returns the next work that is due, and plans its next run; null if nothing is due.</summary>
    public ScheduledWork? TakeDue(TimeSpan now)
    {
        // Only ticks that are over: work that adds itself again without a delay runs once a tick, and doesn't take a whole core.
        var tickStart = RoundDown(now, tick);
        while (_work.TryPeek(out var first, out var at) && at.DueAt <= tickStart)
        {
            _work.Dequeue();
            if (!first.IsOver)
            {
                if (first.Interval > TimeSpan.Zero)
                {
                    Add(first, NextRun(at.DueAt, first.Interval, now));
                }

                return first;
            }
        }

        return null;
    }

    /// <summary>Removes all work, and returns what isn't over, in its order.</summary>
    public IEnumerable<ScheduledWork> TakeAll()
    {
        while (_work.TryDequeue(out var next, out _))
        {
            if (!next.IsOver)
            {
                yield return next;
            }
        }
    }

    private static long CommonDivisor(long one, long other) => other == 0 ? one : CommonDivisor(other, one % other);

    private static TimeSpan RoundUp(TimeSpan time, TimeSpan unit) =>
        new((time.Ticks + unit.Ticks - 1) / unit.Ticks * unit.Ticks);

    private static TimeSpan RoundDown(TimeSpan time, TimeSpan unit) => new(time.Ticks / unit.Ticks * unit.Ticks);

    private void Add(ScheduledWork work, TimeSpan dueAt)
    {
        if (Count >= _sweepAt)
        {
            RemoveCancelled();
        }

        _work.Enqueue(work, (dueAt, _order++));
    }

    /// <summary>Without it, timers that are restarted all the time would stay until their due time.</summary>
    private void RemoveCancelled()
    {
        var left = _work.UnorderedItems.Where(item => !item.Element.IsOver).ToArray();
        _work.Clear();
        _work.EnqueueRange(left);
        _sweepAt = Math.Max(MinSweepAt, 2 * left.Length);
    }

    /// <summary>Runs that were missed, because the process was paused, are not made up for.</summary>
    private TimeSpan NextRun(TimeSpan dueAt, TimeSpan interval, TimeSpan now)
    {
        var runs = ((now - dueAt).Ticks / interval.Ticks) + 1;
        var next = dueAt + new TimeSpan(Math.Min(runs * interval.Ticks, MaxDelay.Ticks));
        var fraction = new TimeSpan(CommonDivisor(interval.Ticks, TimeSpan.TicksPerSecond));
        if (_work.Count >= MaxAligned || fraction.Ticks % tick.Ticks != 0)
        {
            return next;
        }

        var aligned = RoundUp(next, fraction);
        return aligned - next < tick ? aligned : next + tick;
    }
}
