using HdrHistogram;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>
/// The latencies of requests, to three digits. Recording is thread-safe, and allocates only when a thread records for the first
/// time.
/// </summary>
/// <remarks>
/// Has a histogram for each thread and not for each loop: 1,024 of them would take hundreds of megabytes and distort the
/// measurement. Recording never switches threads.
/// </remarks>
internal sealed class Latencies : IDisposable
{
    private const long UnitsPerMicrosecond = 10;
    private const long Highest = 120_000_000 * UnitsPerMicrosecond;
    private const int Digits = 3;

    private readonly ThreadLocal<LongHistogram> _own = new(Create, trackAllValues: true);

    internal void Record(TimeSpan latency) =>
        _own.Value!.RecordValue(Math.Clamp(latency.Ticks * UnitsPerMicrosecond / TimeSpan.TicksPerMicrosecond, 0, Highest));

    /// <summary>Clears all latencies. No thread may record meanwhile.</summary>
    internal void Reset()
    {
        foreach (var histogram in _own.Values)
        {
            histogram.Reset();
        }
    }

    /// <summary>Returns the latencies at these percentiles (0 to 100), in microseconds. No thread may record meanwhile.</summary>
    internal double[] Percentiles(params ReadOnlySpan<double> percentiles)
    {
        var all = Create();
        foreach (var histogram in _own.Values)
        {
            all.Add(histogram);
        }

        var found = new double[percentiles.Length];
        for (var at = 0; at < found.Length; at++)
        {
            found[at] = all.TotalCount == 0
                ? 0
                : (double)all.GetValueAtPercentile(percentiles[at]) / UnitsPerMicrosecond;
        }

        return found;
    }

    public void Dispose() => _own.Dispose();

    private static LongHistogram Create() => new(Highest, Digits);
}
