using Mesh.Benchmarks.Processes;

namespace Mesh.Benchmarks.ClosedLoop;

/// <summary>The results of one closed loop.</summary>
/// <param name="PerSecond">Requests answered per second.</param>
/// <param name="P50">The median latency in microseconds.</param>
/// <param name="P99">The 99th percentile of the latency in microseconds.</param>
/// <param name="Failed">Requests that were not answered with the payload.</param>
/// <param name="ProcessorSeconds">Processor time per 100,000 requests, over all nodes and the caller.</param>
/// <param name="AllocatedBytes">Bytes allocated per request in the caller's process.</param>
/// <param name="PeakMegabytes">The highest resident memory of a node, in 10^6 bytes.</param>
internal sealed record LoopFigures(
    double PerSecond,
    double P50,
    double P99,
    long Failed,
    double ProcessorSeconds,
    double AllocatedBytes,
    double PeakMegabytes) : NodeAnswer
{
    /// <summary>
    /// How many processors everything else on the machine kept busy meanwhile; 0 where the system can't tell. Figures from a busy
    /// machine are worth little.
    /// </summary>
    public double OtherProcessors { get; init; }

    /// <summary>The time for which the JIT compilers of all processes ran, as a share of the loop's duration.</summary>
    public double JitShare { get; init; }

    /// <summary>The processor time of PostgreSQL for each request; 0 without a database.</summary>
    public double DatabaseMicroseconds { get; init; }

    /// <summary>The processor time of all nodes and the caller for each request.</summary>
    internal double NodeMicroseconds => ProcessorSeconds * 10;

    /// <summary>The first failure; null if nothing failed.</summary>
    public string? Fault { get; init; }

    internal static LoopFigures Of(
        LoopCount count, TimeSpan elapsed, double[] percentiles, double processor, long allocated, long peak)
    {
        var answered = count.Served;
        return new LoopFigures(
            count.Answered / elapsed.TotalSeconds,
            percentiles[0],
            percentiles[1],
            count.Failed,
            processor / answered * 100_000,
            (double)allocated / answered,
            peak / 1e6);
    }
}
