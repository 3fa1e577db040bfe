using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using Mesh.Primitives;

namespace Mesh.Telemetry;

/// <summary>Counts the requests of this node's callers by result. Totals never decrease. Thread-safe.</summary>
/// <remarks>
/// Durations are sampled: one request in each <see cref="Pause"/> is measured. It is chosen when it starts, so that slow requests
/// are as likely as fast ones. Each measurement costs a read of the clock.
/// </remarks>
internal sealed class CallTraffic(TimeProvider clock)
{
    /// <summary>
    /// The shortest time between two measured requests. With random arrivals, nine in ten are measured at
    /// 100 requests per second, and half at 1,000.
    /// </summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private static readonly int OutcomeCount = Enum.GetValues<Outcome>().Length;

    private readonly long[] _latencies = new long[LatencyBuckets.Count];
    private readonly ConcurrentDictionary<string, ServiceCalls> _services = new(StringComparer.Ordinal);
    private long _nextMeasured = long.MinValue;

    /// <summary>Requests to services that are unknown to this node.</summary>
    public ServiceCalls Other { get; } = new(ServiceCalls.Other);

    /// <summary>Records the measured durations; null if nothing collects them.</summary>
    public Histogram<double>? Durations { get; set; }

    /// <summary>Requests that have ended, without those refused before they started.</summary>
    public long Ended => Sum(service => service.Ended);

    /// <summary>Requests among them that ended with neither a reply nor a handler's refusal.</summary>
    public long Failed => Sum(service => service.Failed);

    /// <summary>Attempts after a request's first: it was retried, or rerouted to another node.</summary>
    public long Retries => Sum(service => service.Repeats);

    /// <summary>The number of requests for each <see cref="Outcome"/>, in its order, with those refused before they started.</summary>
    public ImmutableArray<long> Outcomes
    {
        get
        {
            var counts = new long[OutcomeCount];
            foreach (var (outcome, _, count) in _services.Values.Append(Other).SelectMany(service => service.Counts()))
            {
                // An outcome of a later version.
                var known = outcome is >= Outcome.Replied and <= Outcome.Unknown ? outcome : Outcome.Unknown;
                counts[(int)known - 1] += count;
            }

            return ImmutableArray.Create(counts);
        }
    }

    /// <summary>The number of measured requests in each of the <see cref="LatencyBuckets"/>.</summary>
    public long[] Latencies => [.. _latencies];

    /// <summary>Returns the counters of one service. Only for services that some member offers: the counters are kept.</summary>
    public ServiceCalls Of(string service) => _services.GetOrAdd(service, static name => new ServiceCalls(name));

    /// <summary>Returns whether to measure a request that starts at this time.</summary>
    public bool IsMeasured(TimeSpan now)
    {
        if (now.Ticks < Volatile.Read(ref _nextMeasured))
        {
            return false;
        }

        Volatile.Write(ref _nextMeasured, now.Ticks + Pause.Ticks); // two threads may pass: both requests are measured
        return true;
    }

    /// <summary>Records a measured request that has ended.</summary>
    /// <param name="began">When it started, on the monotonic clock.</param>
    /// <param name="service">Its service.</param>
    /// <param name="outcome">How it ended.</param>
    public void Measure(TimeSpan began, string service, Outcome outcome)
    {
        var took = clock.Monotonic() - began;
        Interlocked.Increment(ref _latencies[LatencyBuckets.Of(took)]);
        Durations?.Record(took.TotalSeconds, new("mesh.service", service), new("mesh.outcome", EnumNames.Of(outcome)));
    }

    private long Sum(Func<ServiceCalls, long> of) => _services.Values.Sum(of) + of(Other);
}
