namespace Mesh.Services;

/// <summary>
/// A stopwatch that runs while a queue waits for the methods of other calls. The wait of a call is the growth of <see cref="Total"/> since
/// the call has entered the queue. The queue's lock guards the meter.
/// </summary>
internal sealed class WaitMeter(QueueWaitLimit limit)
{
    private TimeSpan _readAt = limit.Now;

    public TimeSpan Total { get; private set; }

    /// <summary>Reads the clock. Call it before the queue begins or ceases to wait for a method, and before you use <see cref="Total"/>.</summary>
    /// <param name="wasBehindCalls">Whether the time since the last reading counts.</param>
    public void Advance(bool wasBehindCalls)
    {
        var now = limit.Now;
        Total += wasBehindCalls ? limit.RemovePause(now - _readAt) : TimeSpan.Zero;
        _readAt = now;
    }

    /// <summary>Adds a wait that another meter has measured.</summary>
    public void Add(TimeSpan wait) => Total += wait;
}
