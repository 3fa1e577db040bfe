using System.Collections.Immutable;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>A row of the table of topics.</summary>
/// <param name="Name">Its name.</param>
/// <param name="ByContract">The services whose key of the same name gets its events.</param>
/// <param name="ByRequest">The services whose keys get them only if they have subscribed.</param>
/// <param name="Events">Its events that this node has numbered.</param>
/// <param name="Listeners">Its listeners on this node.</param>
public sealed record TopicRow(string Name, string ByContract, string ByRequest, long Events, int Listeners)
{
    /// <summary>Listeners may name any topic.</summary>
    private const int MaxRows = 100;

    internal static ImmutableArray<TopicRow> Of(ClusterSnapshot snapshot) =>
    [
        .. snapshot.Topics.OrderBy(topic => topic is { ContractReceivers: [], ByRequest: [], Here.Events: 0 }).Take(MaxRows).Select(topic =>
            new TopicRow(topic.Name, Names(topic.ContractReceivers), Names(topic.ByRequest), topic.Here.Events, topic.Here.Listeners)),
    ];

    private static string Names(ImmutableArray<string> services) => services.IsEmpty ? "-" : string.Join(", ", services);
}
