using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary><c>GET /v1/members</c>: the cluster as the node asked sees it.</summary>
/// <param name="Node">The node asked.</param>
/// <param name="ClusterId">Identifies the cluster; null while the node asked is in none.</param>
/// <param name="Version">Version of that node's view; not comparable between nodes.</param>
/// <param name="Leader">Address of the leader; null while there is none.</param>
/// <param name="Members">All members, sorted by name.</param>
/// <param name="Alarms">Current problems, as the node asked sees them; usually empty.</param>
internal sealed record MembersDocument(
    string Node,
    string? ClusterId,
    long Version,
    string? Leader,
    ImmutableArray<MemberDocument> Members,
    ImmutableArray<Alarm> Alarms)
{
    internal static MembersDocument Of(IMeshState state)
    {
        var view = state.View;
        var peers = new Dictionary<string, PeerState>(StringComparer.Ordinal);
        foreach (var peer in state.Peers)
        {
            peers[peer.Node] = peer;
        }

        return new(
            state.NodeName,
            state.ClusterId?.ToString(),
            view.Version,
            view.Leader?.ToString(),
            [.. view.Members.Select(member => Member(member, peers.GetValueOrDefault(member.Name)))],
            state.Alarms);

        MemberDocument Member(MeshMember member, PeerState? peer) =>
            MemberDocument.Of(member, peer, member.Name == state.NodeName ? state.Doubt : peer?.Doubt);
    }
}

/// <summary>One member.</summary>
/// <param name="Name">Its stable name.</param>
/// <param name="Address">Address of its control plane.</param>
/// <param name="Incarnation">Distinguishes one start of the node from the next.</param>
/// <param name="Status">Its status according to gossip: <c>joining</c>, <c>up</c>, <c>leaving</c>, …</param>
/// <param name="Reachable">False while any member can't reach it.</param>
/// <param name="Voter">Whether it is a voter: one of the configured seeds, until voters change.</param>
/// <param name="Weight">Its share of each ring relative to the others.</param>
/// <param name="DataPort">Port of its data plane.</param>
/// <param name="AppVersion">Version of the program that runs there.</param>
/// <param name="Services">The services that it offers, sorted.</param>
/// <param name="Roles">Its roles, sorted.</param>
/// <param name="Connected">Whether the node asked has an open connection to it; null for itself, and without a link.</param>
/// <param name="Opinion">How the node asked judges it; null for itself, and without a link.</param>
/// <param name="Doubt">Factor by which it has raised its own detection thresholds because it is starved; 1 when
/// healthy. Null without a link.</param>
internal sealed record MemberDocument(
    string Name,
    string Address,
    int Incarnation,
    string Status,
    bool Reachable,
    bool Voter,
    int Weight,
    int DataPort,
    string AppVersion,
    ImmutableArray<string> Services,
    ImmutableArray<string> Roles,
    bool? Connected,
    OpinionDocument? Opinion,
    int? Doubt)
{
    internal static MemberDocument Of(MeshMember member, PeerState? peer, int? doubt) => new(
        member.Name,
        member.Address.ToString(),
        member.Incarnation,
        EnumNames.Of(member.Status),
        member.Reachable,
        member.Voter,
        member.Weight,
        member.DataPort,
        member.AppVersion,
        member.Services,
        member.Roles,
        peer?.Connected,
        peer is null ? null : OpinionDocument.Of(peer.Suspicion, peer.InFlight, peer.RoundTrip),
        doubt);
}
