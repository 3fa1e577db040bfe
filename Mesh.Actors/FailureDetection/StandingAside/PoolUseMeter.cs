using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>Tells the blocked threads of this process's pool from those that compute. Not thread-safe.</summary>
/// <remarks>Linux reports the state of each thread. Elsewhere, the estimate comes from the processor time of the process.</remarks>
internal sealed class PoolUseMeter(TimeProvider clock)
{
    private (TimeSpan At, TimeSpan Used) _last = (clock.Monotonic(), Environment.CpuUsage.TotalTime);
    private int _estimate;

    /// <summary>Returns how many threads have computed during an interval.</summary>
    /// <remarks>A thread that computes also waits for processors that other processes use, so half a processor counts as one thread.</remarks>
    public static int EstimateComputing(TimeSpan processorTime, TimeSpan interval) =>
        interval > TimeSpan.Zero ? (int)Math.Round(2 * processorTime / interval) : 0;

    /// <summary>Ends an interval of the estimate. Call it before each check.</summary>
    public void Advance()
    {
        var (now, used) = (clock.Monotonic(), Environment.CpuUsage.TotalTime);
        _estimate = EstimateComputing(used - _last.Used, now - _last.At);
        _last = (now, used);
    }

    public PoolUse Measure() => new(ProcessThreads.Instance.Busy, ProcessThreads.CountComputing() ?? _estimate, Environment.ProcessorCount);
}
