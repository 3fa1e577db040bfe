using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>The <c>max-queue-wait</c> of one service, with the stopwatch that measures the waits in all of its queues. Thread-safe.</summary>
/// <param name="max">The wait after which a call is late.</param>
/// <param name="clock">Drives the stopwatch.</param>
internal sealed class QueueWaitLimit(TimeSpan max, TimeProvider clock)
{
    // One field, so that a reading needs no lock. While the stopwatch runs, it holds the ticks by which the stopwatch is behind the clock.
    // While the stopwatch is paused, it holds the complement of the reading, which is negative.
    private long _state;

    public TimeSpan Max => max;

    /// <summary>The monotonic time, without the pauses.</summary>
    public TimeSpan Now
    {
        get
        {
            var state = Volatile.Read(ref _state);
            return new(state < 0 ? ~state : clock.Monotonic().Ticks - state);
        }
    }

    /// <summary>Begins the wait of a call. A call with a short deadline is late after half of its time, so that it can still run.</summary>
    public QueueWait BeginWait(TimeSpan timeLeft) => new(Now, new(Math.Min(max.Ticks, timeLeft.Ticks / 2)));

    /// <summary>Pauses or resumes the stopwatch. Only the service's <see cref="ThreadQueue"/> calls it, under its lock.</summary>
    public void SetPaused(bool isPaused)
    {
        if (isPaused != _state < 0)
        {
            var reading = Now.Ticks;
            Volatile.Write(ref _state, isPaused ? ~reading : clock.Monotonic().Ticks - reading);
        }
    }
}
