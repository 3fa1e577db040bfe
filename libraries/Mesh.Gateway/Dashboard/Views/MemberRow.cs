using System.Collections.Immutable;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Views;

/// <summary>A row of the table of members.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Look">How its condition is shown.</param>
/// <param name="Why">The reasons for its condition, in sentences; empty if there is nothing to report.</param>
/// <param name="Place">Its number on the chosen ring, which determines its colour; null if it is not on that ring.</param>
/// <param name="Share">The fraction of the chosen ring that it owns; null if it is not on that ring.</param>
/// <param name="IsVoter">Whether it is a voter.</param>
/// <param name="Weight">Its weight.</param>
/// <param name="Phi">Its suspicion level; null when no node has an opinion of it.</param>
/// <param name="Spark">Its recent suspicion levels as a line, see <see cref="Sparkline"/>; empty without any.</param>
/// <param name="Doubt">How much it doubts its own health; 1 when it is healthy.</param>
/// <param name="Rate">Requests per second to its services; null without a recent report.</param>
/// <param name="InFlight">Number of requests that wait or run there.</param>
/// <param name="P50">Median duration of its callers' requests.</param>
/// <param name="P99">99th percentile of the same.</param>
/// <param name="Version">The version of its application.</param>
/// <param name="Address">Its address.</param>
public sealed record MemberRow(
    string Name,
    NodeLook Look,
    string Why,
    int? Place,
    double? Share,
    bool IsVoter,
    int Weight,
    double? Phi,
    string Spark,
    int Doubt,
    double? Rate,
    int? InFlight,
    TimeSpan? P50,
    TimeSpan? P99,
    string Version,
    string Address)
{
    /// <summary>Whether the cluster runs in replica mode, which has no voters.</summary>
    internal bool IsReplica { get; init; }

    /// <summary>Creates the rows of a snapshot, in the order of their names.</summary>
    internal static ImmutableArray<MemberRow> Of(ClusterSnapshot snapshot, RingDrawing? ring, ServiceSnapshot? service)
    {
        var places = (ring?.Arcs ?? []).Select((arc, index) => (arc.Node, arc.Colour, Share: service!.Ring.ShareOf(index)))
            .ToDictionary(one => one.Node, StringComparer.Ordinal);
        return
        [
            .. snapshot.Nodes.Select(node => places.TryGetValue(node.Name, out var place)
                ? Of(node, place.Colour, place.Share)
                : Of(node, null, null)).Select(row => row with { IsReplica = snapshot.IsReplicaMode }),
        ];
    }

    private static MemberRow Of(NodeSnapshot node, int? place, double? share)
    {
        return new(
            node.Name,
            node.HasLeft ? new(Tone.Passing, "stopped", "○", "plain") : NodeLook.Of(node.State),
            node.Why,
            place,
            share,
            node.Voter,
            node.Weight,
            node.Phi,
            Sparkline.Of(node.Phis),
            node.Doubt,
            node.Load?.Run,
            node.Load is { } load ? load.InFlight + load.Running : null,
            node.Load?.P50,
            node.Load?.P99,
            node.AppVersion,
            node.Address);
    }
}
