using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Transport;

namespace Mesh.Administration;

/// <summary>This node's opinions of its peers, limited to the current incarnation of each.</summary>
internal static class CurrentPeers
{
    /// <summary>Returns the opinions; peers without a link, or never reached yet, are left out.</summary>
    public static ImmutableArray<PeerState> Of(PeerLinks links, MeshView view) =>
    [
        .. OnePerName(view.Members)
            .Select(member => links.All.TryGetValue(member.Identity, out var link) ? link.State : null)
            .OfType<PeerState>()
            .Where(peer => peer.Suspicion is not ({ State: SuspicionState.Unlinked } or { Cause: SuspicionCause.NeverConnected })),
    ];

    /// <summary>Returns one member per name: of two incarnations, the one that is neither down nor exiting.</summary>
    public static ImmutableArray<MeshMember> OnePerName(ImmutableArray<MeshMember> members) =>
    [
        .. members.GroupBy(member => member.Name, StringComparer.Ordinal)
            .Select(alike => alike.OrderBy(member => member.Status is MemberStatus.Down or MemberStatus.Exiting).First()),
    ];
}
