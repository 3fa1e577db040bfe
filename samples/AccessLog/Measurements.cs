using HdrHistogram;

namespace Mesh.Samples.AccessLog;

/// <summary>The measurements of all lines.</summary>
/// <param name="Requests">The number of lines sent.</param>
/// <param name="P50">The median latency.</param>
/// <param name="P99">The 99th percentile of the latency.</param>
/// <param name="PerNode">The number of requests for each node that replied.</param>
/// <param name="Failures">The number of lines with an unexpected result, by outcome and reason.</param>
/// <param name="Refused">The number of malformed lines that were correctly refused.</param>
internal sealed record Measured(
    long Requests,
    TimeSpan P50,
    TimeSpan P99,
    IReadOnlyDictionary<string, long> PerNode,
    IReadOnlyDictionary<string, long> Failures,
    long Refused);

/// <summary>Counts replies, and records their latencies. Thread-safe.</summary>
internal sealed class Measurements
{
    private const long HighestMicroseconds = 120_000_000;
    private const int SignificantDigits = 3;

    private readonly Lock _lock = new();
    private readonly LongHistogram _microseconds = new(HighestMicroseconds, SignificantDigits);
    private readonly SortedDictionary<string, long> _perNode = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, long> _failures = new(StringComparer.Ordinal);
    private long _refused;

    /// <summary>Counts one answer.</summary>
    public void Record(Answer answer, TimeSpan elapsed, bool asWanted)
    {
        var microseconds = Math.Clamp((long)elapsed.TotalMicroseconds, 1, HighestMicroseconds);
        lock (_lock)
        {
            _microseconds.RecordValue(microseconds);
            Count(_perNode, answer.Node ?? "(none)");
            _refused += asWanted && !answer.IsReplied ? 1 : 0;
            if (!asWanted)
            {
                Count(_failures, $"{answer.Outcome} {answer.Reason}");
            }
        }
    }

    /// <summary>The measurements so far.</summary>
    public Measured Snapshot()
    {
        lock (_lock)
        {
            return new(
                _microseconds.TotalCount,
                At(50),
                At(99),
                new SortedDictionary<string, long>(_perNode),
                new SortedDictionary<string, long>(_failures),
                _refused);
        }
    }

    private TimeSpan At(double percentile) => _microseconds.TotalCount == 0
        ? TimeSpan.Zero
        : TimeSpan.FromMicroseconds(_microseconds.GetValueAtPercentile(percentile));

    private static void Count(SortedDictionary<string, long> counts, string name) =>
        counts[name] = counts.GetValueOrDefault(name) + 1;
}
