using System.Numerics;

namespace Mesh.Telemetry;

/// <summary>
/// Exponential buckets for durations: four per doubling, so that a duration read from them is at most a quarter too long.
/// </summary>
internal static class LatencyBuckets
{
    private const int PerDoubling = 4;

    /// <summary>The number of buckets, enough for all durations.</summary>
    public const int Count = PerDoubling * 64;

    /// <summary>Returns the bucket of a duration.</summary>
    public static int Of(TimeSpan took)
    {
        var ticks = (ulong)Math.Max(took.Ticks, 1);
        var doubling = BitOperations.Log2(ticks);
        var part = doubling < 2 ? 0 : (int)((ticks >> (doubling - 2)) & 3);
        return (doubling * PerDoubling) + part;
    }

    /// <summary>Returns the longest duration of a bucket.</summary>
    public static TimeSpan EndOf(int bucket)
    {
        var (doubling, part) = (bucket / PerDoubling, bucket % PerDoubling);
        return TimeSpan.FromTicks(doubling < 2 ? (2L << doubling) - 1 : ((long)(part + 5) << (doubling - 2)) - 1);
    }

    /// <summary>
    /// Returns the duration that this share of all did not exceed, at most a quarter too long; null if there are none.
    /// </summary>
    /// <param name="counts">The number of durations in each bucket, from the first.</param>
    /// <param name="share">Above 0, up to 1.</param>
    public static TimeSpan? Quantile(ReadOnlySpan<long> counts, double share)
    {
        var total = 0L;
        foreach (var count in counts)
        {
            total += count;
        }

        var seen = 0L;
        for (var bucket = 0; bucket < counts.Length && total > 0; bucket++)
        {
            seen += counts[bucket];
            if (seen >= total * share)
            {
                return EndOf(bucket);
            }
        }

        return null;
    }
}
