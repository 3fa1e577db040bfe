using System.Collections.Immutable;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>A row of the table of services.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Kind">Its kind.</param>
/// <param name="Affinity">Whether requests may leave a suspect owner at once.</param>
/// <param name="Policy">The policies that choose nodes for requests with a key and without one.</param>
/// <param name="Nodes">Number of nodes that offer it.</param>
/// <param name="Ring">Whether all of these nodes have the same ring, in words.</param>
/// <param name="Agrees">Whether all of these nodes have the same ring.</param>
/// <param name="Rate">Requests per second on all nodes.</param>
public sealed record ServiceRow(
    string Name, string Kind, string Affinity, string Policy, int Nodes, string Ring, bool Agrees, string Rate)
{
    internal static ImmutableArray<ServiceRow> Of(ClusterSnapshot snapshot) => [.. snapshot.Services.Select(Of)];

    private static ServiceRow Of(ServiceSnapshot service) => new(
        service.Name,
        service.Kind,
        service.Affinity,
        service.KeylessPolicy is { } keyless && keyless != service.Policy ? $"{service.Policy}; {keyless} without a key" : service.Policy,
        service.Ring.Members.Length,
        service.Dissenters.IsEmpty ? "same on all nodes" : $"differs on {Figures.Names([.. service.Dissenters])}",
        service.Dissenters.IsEmpty,
        Figures.Rate(service.Run));
}
