using System.Diagnostics.Metrics;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Upstreams;

/// <summary>Metrics of the HTTP requests that this node forwards, and of the instances that it forwards to.</summary>
internal static class UpstreamMeter
{
    /// <summary>The label of metrics and spans that names the upstream.</summary>
    public const string Label = "mesh.upstream";

    public static void Create(Meter meter, UpstreamRegistry registry)
    {
        meter.CreateObservableCounter(
            "mesh.upstream.requests",
            () => Requests(registry),
            "{request}",
            "HTTP requests for an upstream, including requests that could not be forwarded.");
        registry.Durations = meter.CreateHistogram(
            "mesh.upstream.request.duration",
            "s",
            "Duration of forwarded HTTP requests, until the end of the response body.", null, HistogramBuckets.Requests);
        meter.CreateObservableCounter(
            "mesh.upstream.attempts",
            () => Calls(registry).Select(calls => Labels.Of(calls.Attempts, Label, calls.Service)),
            "{attempt}",
            "Number of times that forwarded requests were sent to an instance, including retries.");
        meter.CreateObservableUpDownCounter(
            "mesh.upstream.request.active",
            () => registry.Table.ByName.Values.Select(routes => Labels.Of(
                routes.All.Candidates.Sum(candidate => candidate.InFlight), Label, routes.Name)),
            "{request}",
            "Forwarded requests in flight from this node to the upstream's instances.");
        meter.CreateObservableUpDownCounter(
            "mesh.upstream.instances",
            () => registry.Table.ByName.Values.SelectMany(Instances),
            "{instance}",
            "Number of instances of the upstream, by health as this node sees it.");
    }

    private static IEnumerable<Measurement<long>> Requests(UpstreamRegistry registry) => Calls(registry).SelectMany(calls =>
        calls.Counts().Select(count => Labels.Of(
            count.Count,
            Label, calls.Service,
            Labels.Outcome, EnumNames.Of(count.Outcome),
            Labels.Reason, EnumNames.Of(count.Reason))));

    private static IEnumerable<Measurement<int>> Instances(UpstreamRoutes routes)
    {
        var suspects = routes.All.Candidates.Count(candidate => candidate.IsSuspect);
        yield return Labels.Of(routes.All.Candidates.Length - suspects, Label, routes.Name, Labels.State, "healthy");
        yield return Labels.Of(suspects, Label, routes.Name, Labels.State, "suspect");
    }

    /// <summary>Counts per registered upstream.</summary>
    private static IEnumerable<ServiceCalls> Calls(UpstreamRegistry registry) =>
        registry.Table.ByName.Values.Select(routes => routes.Calls);
}
