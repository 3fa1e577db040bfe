using System.Diagnostics;

namespace Mesh.Benchmarks.Timers;

[MeshService("ticker")]
internal interface ITicker
{
    ValueTask StartAsync();

    ValueTask TickAsync();
}

/// <summary>When a key's timer was started.</summary>
internal sealed class TimerStart
{
    public long Timestamp { get; } = Stopwatch.GetTimestamp();
}

internal sealed class TickService(ITimers<ITicker> timers, ILocal<TimerStart> start) : ITicker
{
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    /// <summary>Counts ticks by their delay, in steps of 0.1 ms. A tick that is a whole period late replaces the ticks that it has missed.</summary>
    public static long[] Delays { get; set; } = CreateDelays();

    public static long[] CreateDelays() => new long[(int)(Period.TotalMilliseconds * 10)];

    public ValueTask StartAsync()
    {
        start.GetOrCreate(() => new());
        timers.Every("tick", Period, ticker => ticker.TickAsync());
        return default;
    }

    public ValueTask TickAsync()
    {
        var delay = Stopwatch.GetElapsedTime(start.Value.Timestamp).Ticks % Period.Ticks;
        Interlocked.Increment(ref Delays[delay * 10 / TimeSpan.TicksPerMillisecond]);
        return default;
    }
}
