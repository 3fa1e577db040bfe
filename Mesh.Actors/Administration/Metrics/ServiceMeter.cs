using System.Diagnostics.Metrics;
using Mesh.Services;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of the services that run on this node.</summary>
internal static class ServiceMeter
{
    public static void Create(Meter meter, ServiceHosts hosts, RetryCounts retries)
    {
        meter.CreateObservableCounter(
            "mesh.service.requests",
            () => Each(hosts, host => host.Traffic.Requests),
            "{request}",
            "Requests that the service received on this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.running",
            () => Each(hosts, host => host.Active),
            "{request}",
            "Requests that the service is running on this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.queue.depth",
            () => Each(hosts, host => Math.Max(0, host.Pending - host.Active)), // read at two moments
            "{request}",
            "Requests waiting on this node for a concurrency slot or for their key.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.queue.limit",
            () => Each(hosts, host => host.Definition.QueueLimit),
            "{request}",
            "Maximum number of requests that can wait for the service on this node (queue-limit).");
        meter.CreateObservableCounter(
            "mesh.service.shed",
            () => Each(hosts, host => host.Shed.Count),
            "{request}",
            "Requests that this node has rejected because their queue was overloaded.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.keys", () => Each(hosts, host => host.Keys), "{key}", "Number of active keys of the service on this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.key.limit",
            () => Each(hosts, host => host.KeyLimit),
            "{key}",
            "Maximum number of active keys of the service on this node (key-limit).");
        meter.CreateObservableUpDownCounter(
            "mesh.service.background.running",
            () => Each(hosts, host => host.Keyed?.Background.Count.Running ?? 0),
            "{key}",
            "Keys that are running messages, events or reminders on this node.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.background.waiting",
            () => Each(hosts, host => host.Keyed?.Background.Count.Waiting ?? 0),
            "{key}",
            "Keys whose messages, events or reminders wait because the service's background-limit is reached.");
        meter.CreateObservableUpDownCounter(
            "mesh.service.hung",
            () => Each(hosts, host => host.ListHungFor(HungMethods.AlarmAfter).Length),
            "{method}",
            "Methods and steps that still run on this node 5 s after their deadline.");
        meter.CreateObservableCounter(
            "mesh.service.abandoned",
            () => Each(hosts, host => host.Keyed?.Hangs.Abandonments ?? 0),
            "{method}",
            "Methods of stored keys, messages, reminders, hooks and steps that this node has abandoned.");
        meter.CreateObservableCounter(
            "mesh.service.postponed",
            () => Each(hosts, host => retries.GetPostponed(host.Definition.Name)),
            "{attempt}",
            "Tries of messages, events, reminders and steps that RetryLater has postponed on this node without using an attempt.");
        meter.CreateObservableCounter(
            "mesh.service.failures.handled",
            () => Each(hosts, host => retries.GetHandled(host.Definition.Name)),
            "{message}",
            "Failed messages that the service's failure handler has removed on this node.");
    }

    private static IEnumerable<Measurement<T>> Each<T>(ServiceHosts hosts, Func<ServiceHost, T> value)
        where T : struct => hosts.All.Select(host => Labels.Of(value(host), Labels.Service, host.Definition.Name));
}
