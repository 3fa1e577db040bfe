using System.Collections.Immutable;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>Everything that the page shows for one snapshot and one query.</summary>
/// <param name="Number">The snapshot's number, by which the page detects a new one.</param>
/// <param name="Node">The node that serves the page.</param>
/// <param name="Cluster">The cluster's id; a hyphen for none.</param>
/// <param name="Time">When the snapshot was made, as it is shown.</param>
/// <param name="At">The same time for programs.</param>
/// <param name="Headline">The state of the cluster.</param>
/// <param name="Ring">The ring of the chosen service; null without one.</param>
/// <param name="Members">The nodes, filtered and sorted.</param>
/// <param name="AllMembers">Number of nodes without a filter.</param>
/// <param name="Names">The names of all nodes.</param>
/// <param name="Services">The services.</param>
/// <param name="Charts">Charts of the last minutes.</param>
/// <param name="Happenings">The events of the timeline.</param>
/// <param name="Service">The chosen service; empty without one.</param>
public sealed record PageModel(
    long Number,
    string Node,
    string Cluster,
    string Time,
    string At,
    Headline Headline,
    RingDrawing? Ring,
    ImmutableArray<MemberRow> Members,
    int AllMembers,
    ImmutableArray<string> Names,
    ImmutableArray<ServiceRow> Services,
    ImmutableArray<Chart> Charts,
    ImmutableArray<HappeningRow> Happenings,
    string Service)
{
    /// <summary>The rows of the table of topics.</summary>
    public ImmutableArray<TopicRow> Topics { get; init; } = [];

    internal static PageModel Of(ClusterSnapshot snapshot, PageQuery query, RingMemory memory)
    {
        var service = ServiceOf(snapshot, query.Service);
        var ring = service is null ? null : RingDrawings.Of(snapshot, service, memory.BeforeOf(service.Name, snapshot.At));
        var rows = MemberRow.Of(snapshot, ring, service);
        return new(
            snapshot.Number,
            snapshot.Node,
            snapshot.ClusterId ?? "-",
            $"{Figures.Clock(snapshot.At)} UTC",
            snapshot.At.ToUniversalTime().ToString("O"),
            Headline.Of(snapshot),
            ring,
            MemberOrder.Arrange(rows, query.Order, query.Find),
            rows.Length,
            [.. snapshot.Nodes.Select(node => node.Name)],
            ServiceRow.Of(snapshot),
            [TrafficCharts.Rates(snapshot.Traffic), TrafficCharts.Times(snapshot.Traffic)],
            HappeningRow.Of(snapshot),
            service?.Name ?? "")
        {
            Topics = TopicRow.Of(snapshot),
        };
    }

    /// <summary>Returns the requested service, or the busiest one if none is requested. Returns null for an unknown service.</summary>
    internal static ServiceSnapshot? ServiceOf(ClusterSnapshot snapshot, string? name) => string.IsNullOrEmpty(name)
        ? snapshot.Services.MaxBy(service => Math.Round(service.Run))
        : snapshot.Services.FirstOrDefault(service => service.Name == name);
}
