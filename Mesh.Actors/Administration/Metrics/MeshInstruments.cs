using System.Diagnostics.Metrics;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Transport;
using Microsoft.Extensions.Hosting;

namespace Mesh.Administration;

/// <summary>Creates the node's instruments when it starts. The factory that created their meters disposes them.</summary>
internal sealed class MeshInstruments : IHostedService
{
    /// <summary>Called by dependency injection.</summary>
    public MeshInstruments(
        IMeterFactory meters,
        ManagedNode node,
        IEnumerable<IRefusingPort> ports,
        DroppedMessages dropped,
        StoreConnection connection,
        StoreHealth health,
        SendCounts sends,
        DelayCounts delays,
        JobCounts jobs,
        TopicCounts topics,
        Suspects suspects,
        ConnectionBudget budget,
        WorkStore store,
        WorkCountCache counts,
        ScheduleReports schedules,
        TypedServiceSet typedServices,
        QueryDispatcher queries,
        OrderedCalls ordered,
        MessageRouteSet routes)
    {
        RequestMeter.Create(meters.Create(MeshMeters.Requests), node.Router);
        RouteMeter.Create(meters.Create(MeshMeters.Requests), ordered, routes);
        ServiceMeter.Create(meters.Create(MeshMeters.Services), node.Services, node.Context.Retries);
        StateMeter.Create(meters.Create(MeshMeters.Services), connection, health, sends, counts);
        TopicMeter.Create(meters.Create(MeshMeters.Services), topics);
        BackgroundMeter.Create(meters.Create(MeshMeters.Services), suspects, budget, delays, jobs);
        WorkMeter.Create(meters.Create(MeshMeters.Services), store, counts);
        schedules.CreateMetrics(meters.Create(MeshMeters.Services));
        LiveMeter.Create(meters.Create(MeshMeters.Services), typedServices);
        QueryMeter.Create(meters.Create(MeshMeters.Services), queries);
        LinkMeter.Create(meters.Create(MeshMeters.Links), node.Plane);
        PeerMeter.Create(meters.Create(MeshMeters.Links), node.State);
        ClusterMeter.Create(meters.Create(MeshMeters.Cluster), node.State, node.StatusCounts);
        LeaseMeter.Create(meters.Create(MeshMeters.Cluster), node.Plane.Leases, node.Context.Clock);
        NodeMeter.Create(meters.Create(MeshMeters.Node), node.State, node.Starvation, [.. ports], dropped);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
