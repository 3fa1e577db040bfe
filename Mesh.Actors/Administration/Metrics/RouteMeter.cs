using System.Diagnostics.Metrics;
using Mesh.Routing;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of routes and ordered requests. Only services that have either report them.</summary>
internal static class RouteMeter
{
    public static void Create(Meter meter, OrderedCalls ordered, MessageRouteSet routes)
    {
        meter.CreateObservableUpDownCounter(
            "mesh.ordered.calls",
            () => ordered.All.Select(queues => Labels.Of((long)queues.Count, Labels.Service, queues.Service)),
            "{call}",
            "Routed messages and ordered requests of this node that wait or run.");
        meter.CreateObservableCounter(
            "mesh.routed.messages.failed",
            () => routes.Started.Select(route => Labels.Of(route.Failed, Labels.Service, route.Service)),
            "{message}",
            "Messages that a route has dropped, or whose call has failed.");
        meter.CreateObservableCounter(
            "mesh.routed.calls.retried",
            () => routes.Started.Select(route => Labels.Of(route.Sender.Repeated, Labels.Service, route.Service)),
            "{call}",
            "Calls of a route that are retried after a failure of Mesh or of the store.");
    }
}
