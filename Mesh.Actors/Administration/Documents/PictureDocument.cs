using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>The event <c>picture</c> of <c>GET /v1/events</c>: a snapshot of the cluster, assembled by the node asked.</summary>
/// <param name="Number">Sequence number of that node's snapshots.</param>
/// <param name="At">When it was taken, by that node's clock.</param>
/// <param name="Node">The node asked.</param>
/// <param name="ClusterId">Identifies the cluster; null while that node is in none.</param>
/// <param name="Ready">Whether that node accepts requests.</param>
/// <param name="NotReady">Why it does not, one sentence per reason.</param>
/// <param name="Nodes">The members, and those removed within the last minute; sorted by name.</param>
/// <param name="Services">The services that members offer; sorted by name.</param>
/// <param name="Alarms">Current problems.</param>
/// <param name="Traffic">Traffic of all nodes, one point per second, oldest first: the last minutes in a stream's first
/// snapshot, then only new points.</param>
/// <param name="Happenings">Events, newest first: all available ones in a stream's first snapshot, then only those that are new,
/// or that more nodes have reported.</param>
internal sealed record PictureDocument(
    long Number,
    DateTimeOffset At,
    string Node,
    string? ClusterId,
    bool Ready,
    ImmutableArray<string> NotReady,
    ImmutableArray<NodePictureDocument> Nodes,
    ImmutableArray<ServicePictureDocument> Services,
    ImmutableArray<Alarm> Alarms,
    ImmutableArray<TrafficDocument> Traffic,
    ImmutableArray<HappeningDocument> Happenings)
{
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="traffic">Its new traffic points.</param>
    /// <param name="happenings">Its new and changed events.</param>
    /// <param name="isFirst">Whether to include the phi values of the last minute.</param>
    internal static PictureDocument Of(
        ClusterSnapshot snapshot, IEnumerable<TrafficPoint> traffic, IEnumerable<NodeEvent> happenings, bool isFirst) => new(
        snapshot.Number,
        snapshot.At,
        snapshot.Node,
        snapshot.ClusterId,
        snapshot.IsReady,
        snapshot.NotReady,
        [.. snapshot.Nodes.Select(node => NodePictureDocument.Of(node, isFirst))],
        [.. snapshot.Services.Select(ServicePictureDocument.Of)],
        snapshot.Alarms,
        [.. traffic.Select(TrafficDocument.Of)],
        [.. happenings.Select(HappeningDocument.Of)]);
}

/// <summary>One node.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Address">Address of its control plane.</param>
/// <param name="Status">Its status according to gossip; <c>removed</c> when it is not a member any more.</param>
/// <param name="State">Its condition, the worst that is known: <c>healthy</c>, <c>joining</c>, <c>draining</c>, <c>starved</c>,
/// <c>no-lease</c>, <c>suspect</c>, <c>unreachable</c> or <c>removed</c>.</param>
/// <param name="Why">The reasons, in sentences; usually empty for a healthy node.</param>
/// <param name="Voter">Whether it is one of the configured seeds.</param>
/// <param name="Weight">Its share of each ring relative to the others.</param>
/// <param name="AppVersion">Version of the program that runs there.</param>
/// <param name="Doubt">Factor by which it has raised its own detection thresholds because it is starved; 1 when healthy.</param>
/// <param name="Accusers">The nodes that suspect it; sorted by name.</param>
/// <param name="Phi">Highest suspicion level among the other nodes; null when it is infinite, and when none has an opinion.</param>
/// <param name="Phis">The same over the last minute, one value per second; only in a stream's first snapshot.</param>
/// <param name="Load">Its load; null without a recent report.</param>
/// <param name="SilentMs">Time since its last answer, while a query to it is overdue; otherwise 0.</param>
internal sealed record NodePictureDocument(
    string Name,
    string Address,
    string Status,
    string State,
    string Why,
    bool Voter,
    int Weight,
    string AppVersion,
    int Doubt,
    ImmutableArray<AccusationDocument> Accusers,
    double? Phi,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ImmutableArray<double?>? Phis,
    LoadDocument? Load,
    long SilentMs)
{
    internal static NodePictureDocument Of(NodeSnapshot node, bool isFirst) => new(
        node.Name,
        node.Address,
        node.Status,
        EnumNames.Of(node.State),
        node.Why,
        node.Voter,
        node.Weight,
        node.AppVersion,
        node.Doubt,
        [.. node.Accusers.Select(one => new AccusationDocument(one.By, Finite(one.Phi), one.Cause))],
        node.Phi is { } phi ? Finite(phi) : null,
        isFirst ? [.. node.Phis.Select(Finite)] : null,
        node.Load is { } load ? LoadDocument.Of(load) : null,
        (long)node.SilentFor.TotalMilliseconds);

    private static double? Finite(double phi) => double.IsFinite(phi) ? Math.Round(phi, 2) : null;
}

/// <summary>One node's suspicion of another.</summary>
/// <param name="By">The node that suspects.</param>
/// <param name="Phi">The suspicion level; null when it is infinite.</param>
/// <param name="Cause">The cause: <c>connection-lost</c>, <c>ping-unanswered</c>, …</param>
internal sealed record AccusationDocument(string By, double? Phi, string Cause);
