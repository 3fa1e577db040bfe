using System.Diagnostics.Metrics;

namespace Mesh.Telemetry;

/// <summary>Bucket boundaries of histograms, in seconds unless it says otherwise.</summary>
internal static class HistogramBuckets
{
    /// <summary>For requests: microseconds on this node, seconds up to a deadline.</summary>
    public static InstrumentAdvice<double> Requests { get; } = new()
    {
        HistogramBucketBoundaries =
            [0.000_1, 0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30],
    };

    /// <summary>For what is stored, in bytes: up to the largest state.</summary>
    public static InstrumentAdvice<long> Sizes { get; } = new()
    {
        HistogramBucketBoundaries = [128, 512, 2_048, 8_192, 32_768, 131_072, 524_288, 2_097_152],
    };

    /// <summary>For lag: from what any machine shows to what makes a node suspect its peers wrongly.</summary>
    public static InstrumentAdvice<double> Lags { get; } = new()
    {
        HistogramBucketBoundaries = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
    };
}
