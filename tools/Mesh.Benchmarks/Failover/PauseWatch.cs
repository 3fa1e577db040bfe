using System.Diagnostics;

namespace Mesh.Benchmarks.Failover;

/// <summary>
/// Reads the clock every 5 ms on its own thread, and keeps the longest delay. This is how long the machine, or this process's
/// garbage collector, paused everything.
/// </summary>
internal sealed class PauseWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(5);

    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _thread;
    private long _longestTicks;

    internal PauseWatch()
    {
        _thread = new Thread(Watch) { IsBackground = true };
        _thread.Start();
    }

    /// <summary>Returns the longest pause since the last call.</summary>
    internal TimeSpan TakeLongest() => TimeSpan.FromTicks(Interlocked.Exchange(ref _longestTicks, 0));

    public void Dispose()
    {
        _stop.Set();
        _thread.Join();
        _stop.Dispose();
    }

    private void Watch()
    {
        var before = Stopwatch.GetTimestamp();
        while (!_stop.Wait(Interval))
        {
            var now = Stopwatch.GetTimestamp();
            var late = (Stopwatch.GetElapsedTime(before, now) - Interval).Ticks;
            before = now;
            if (late > Volatile.Read(ref _longestTicks))
            {
                Interlocked.Exchange(ref _longestTicks, late);
            }
        }
    }
}
