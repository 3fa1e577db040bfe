using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Activity of a node between two readings of its totals, about a second apart.</summary>
/// <param name="Number">Sequence number within this incarnation of the node, from 1.</param>
/// <param name="At">When it ended, in seconds on the node's own monotonic clock.</param>
/// <param name="Seconds">Its length.</param>
/// <param name="Outcomes">Completed requests of its callers: one number for each <see cref="Outcome"/>, in its order.</param>
/// <param name="Retries">Attempts after the first.</param>
/// <param name="Came">Requests received by its services; busiest first, without idle services.</param>
/// <param name="Latencies">Latencies of its callers' requests, as pairs of a bucket of
/// <see cref="LatencyBuckets"/> and a count.</param>
/// <param name="InFlight">Requests of its callers in flight at the end.</param>
/// <param name="Running">Requests queued or running in its services at the end.</param>
internal sealed record Sample(
    long Number,
    double At,
    double Seconds,
    ImmutableArray<long> Outcomes,
    long Retries,
    ImmutableArray<ServiceCount> Came,
    ImmutableArray<int> Latencies,
    int InFlight,
    int Running)
{
    /// <summary>Most services in one sample: the busiest.</summary>
    public const int MaxServices = 64;

    private const int BytesPerNumber = 12; // typical size in JSON

    /// <summary>Completed requests, by outcome.</summary>
    public ImmutableArray<long> Outcomes { get; } = JsonGuard.Numbers(Outcomes);

    /// <summary>Requests received, by service.</summary>
    public ImmutableArray<ServiceCount> Came { get; } = JsonGuard.List(Came);

    /// <summary>Measured latencies, by bucket.</summary>
    public ImmutableArray<int> Latencies { get; } = Paired(JsonGuard.Numbers(Latencies));

    /// <summary>Approximate upper bound of its size as JSON.</summary>
    internal int Bytes => (BytesPerNumber * (6 + Outcomes.Length + Latencies.Length)) + Came.Sum(one => 60 + (6 * one.Service.Length)) + 120;

    /// <summary>Creates the sample between two readings.</summary>
    public static Sample Between(long number, NodeTotals before, NodeTotals now) => new(
        number,
        now.At.TotalSeconds,
        (now.At - before.At).TotalSeconds,
        [.. now.Outcomes.Zip(before.Outcomes, (after, then) => after - then)],
        now.Retries - before.Retries,
        [
            .. now.Came
                .Select((one, index) => one with { Count = one.Count - CountIn(before, one.Service, index) })
                .Where(one => one.Count > 0)
                .OrderByDescending(one => one.Count)
                .Take(MaxServices),
        ],
        [.. Differences(before.Latencies, now.Latencies)],
        now.InFlight,
        now.Running);

    private static long CountIn(NodeTotals before, string service, int index) =>
        index < before.Came.Length && before.Came[index].Service == service ? before.Came[index].Count : 0;

    private static IEnumerable<int> Differences(ImmutableArray<long> before, ImmutableArray<long> now)
    {
        for (var bucket = 0; bucket < now.Length; bucket++)
        {
            if (now[bucket] > before[bucket])
            {
                yield return bucket;
                yield return (int)Math.Min(int.MaxValue, now[bucket] - before[bucket]);
            }
        }
    }

    private static ImmutableArray<int> Paired(ImmutableArray<int> latencies)
    {
        for (var i = 0; i < latencies.Length; i += 2)
        {
            if (i + 1 == latencies.Length || latencies[i] is < 0 or >= LatencyBuckets.Count || latencies[i + 1] < 0)
            {
                throw new JsonException("Latencies must be pairs of a bucket and a count.");
            }
        }

        return latencies;
    }
}
