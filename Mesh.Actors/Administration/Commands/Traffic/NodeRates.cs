using System.Collections.Immutable;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Request rates of one node between two readings of its totals.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Seconds">Time between the readings.</param>
/// <param name="Sent">Requests of its callers that completed, per second.</param>
/// <param name="Failed">Those that failed, per second.</param>
/// <param name="Retries">Attempts after the first, per second.</param>
/// <param name="Came">Requests received by its services, per second.</param>
/// <param name="P50">Median latency of its callers' requests; null when none was measured.</param>
/// <param name="P99">99th percentile of the same latencies.</param>
/// <param name="Now">Its latest answer.</param>
internal sealed record NodeRates(
    string Node,
    double Seconds,
    double Sent,
    double Failed,
    double Retries,
    double Came,
    TimeSpan? P50,
    TimeSpan? P99,
    TrafficAnswer Now)
{
    private const double MinSeconds = 0.001; // shorter intervals give no meaningful rate

    /// <summary>Compares two answers of one node; null when it restarted in between, or the answers are too close together.</summary>
    public static NodeRates? Between(string node, TrafficAnswer before, TrafficAnswer now)
    {
        var seconds = now.Seconds - before.Seconds;
        if (before.Start != now.Start || seconds < MinSeconds)
        {
            return null;
        }

        long[] latencies = [.. now.Latencies.Select((count, bucket) => count - before.Latencies.ElementAtOrDefault(bucket))];
        return new(
            node,
            seconds,
            (now.Sent - before.Sent) / seconds,
            (now.Failed - before.Failed) / seconds,
            (now.Retries - before.Retries) / seconds,
            (now.Came - before.Came) / seconds,
            LatencyBuckets.Quantile(latencies, 0.5),
            LatencyBuckets.Quantile(latencies, 0.99),
            now);
    }

    /// <summary>Compares the answers of all nodes that answered twice.</summary>
    public static ImmutableArray<NodeRates> Between(
        ImmutableArray<NodeAnswer<TrafficAnswer>> before, ImmutableArray<NodeAnswer<TrafficAnswer>> now) =>
        [.. now.Select(one => Between(before.FirstOrDefault(other => other.Node == one.Node)?.Value, one)).OfType<NodeRates>()];

    private static NodeRates? Between(TrafficAnswer? before, NodeAnswer<TrafficAnswer> now) =>
        before is not null && now.Value is not null ? Between(now.Node, before, now.Value) : null;
}
