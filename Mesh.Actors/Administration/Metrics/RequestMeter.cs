using System.Diagnostics.Metrics;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of the requests of this node's callers.</summary>
internal static class RequestMeter
{
    public static void Create(Meter meter, RequestRouter router)
    {
        meter.CreateObservableCounter(
            "mesh.requests", () => Requests(router), "{request}", "Completed requests that callers sent through this node.");
        router.Traffic.Durations = meter.CreateHistogram(
            "mesh.request.duration", "s", "Time from the call to its outcome. Sampled: at most one request is measured per "
                + "millisecond.", null, HistogramBuckets.Requests);
        meter.CreateObservableUpDownCounter(
            "mesh.request.active", () => router.InFlight, "{request}", "Requests in flight that callers sent through this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.request.waiting", () => router.Waiting, "{request}", "Requests waiting for an owner or a retry.");
        meter.CreateObservableUpDownCounter(
            "mesh.request.limit",
            () => router.MaxInFlight,
            "{request}",
            "Maximum number of requests in flight (mesh.requests.max-in-flight).");
        meter.CreateObservableCounter(
            "mesh.attempts",
            () => Calls(router).Select(calls => Labels.Of(calls.Attempts, Labels.Service, calls.Service)),
            "{attempt}",
            "Number of times that completed requests were sent to a node, including retries.");
        meter.CreateObservableCounter(
            "mesh.attempt.followups",
            () => FollowUps(router),
            "{attempt}",
            "Attempts that did not complete their request, by the step that followed.");
        meter.CreateObservableUpDownCounter(
            "mesh.retry.active",
            () => Each(router, service => router.Budgets.At(service).Retries),
            "{request}",
            "Retries and hedged requests in flight.");
        meter.CreateObservableUpDownCounter(
            "mesh.retry.limit",
            () => Each(router, service => router.Budgets.At(service).Limit),
            "{request}",
            "Current retry budget: the maximum number of retries and hedged requests in flight.");
        meter.CreateObservableCounter(
            "mesh.retry.denied",
            () => Calls(router).Select(calls => Labels.Of(calls.Denied, Labels.Service, calls.Service)),
            "{request}",
            "Failed requests that were not retried because the retry budget was exhausted.");
    }

    private static IEnumerable<Measurement<long>> Requests(RequestRouter router) => Calls(router).SelectMany(calls =>
        calls.Counts().Select(count => Labels.Of(
            count.Count,
            Labels.Service, calls.Service,
            Labels.Outcome, EnumNames.Of(count.Outcome),
            Labels.Reason, EnumNames.Of(count.Reason))));

    private static IEnumerable<Measurement<long>> FollowUps(RequestRouter router) => Calls(router).SelectMany(calls =>
        calls.FollowUps.Select(one => Labels.Of(
            one.Count,
            Labels.Service, calls.Service,
            Labels.Step, EnumNames.Of(one.Step),
            Labels.Reason, one.Why)));

    private static IEnumerable<Measurement<int>> Each(RequestRouter router, Func<string, int> value) =>
        router.Routes.Services.Keys.Select(service => Labels.Of(value(service), Labels.Service, service));

    /// <summary>Counts per service that a member offers now, and one for all other services together.</summary>
    private static IEnumerable<ServiceCalls> Calls(RequestRouter router) =>
        router.Routes.Services.Values.Select(routes => routes.Calls).OfType<ServiceCalls>().Append(router.Traffic.Other);
}
