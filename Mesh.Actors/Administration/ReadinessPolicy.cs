using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.FailureDetection;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Decides whether the core of a node accepts requests; features add checks of their own. Pure.</summary>
internal static class ReadinessPolicy
{
    /// <summary>
    /// How long a new peer without a connection can keep a node from being ready. After that, requests are routed around it: one
    /// unreachable peer must not take every other node out of its load balancer.
    /// </summary>
    internal static readonly TimeSpan FirstContact = TimeSpan.FromSeconds(10);

    public static Readiness Judge(
        MeshView view,
        ImmutableArray<PeerState> peers,
        LeaseState lease,
        bool isDraining = false,
        bool hasRoutes = true,
        string silentVoters = "") => new(
    [
        new("drain", isDraining ? "this node is draining: it takes no new work." : null),
        new("member", view.Self is { Status: MemberStatus.Up }
            ? hasRoutes ? null : "this node is Up, but its routes are not built yet."
            : $"this node is {view.Self?.Status.ToString() ?? "in no cluster"}; Up is wanted."),
        new("lease", lease.Holds ? null : $"no lease: {lease.Answering} of {lease.Voters} voters answer; a majority is wanted."
            + (silentVoters.Length == 0 ? string.Empty : $" Start these at their addresses, or repair the network to them: {silentVoters}.")),
        new("links", Missing(view, peers) is { Length: > 0 } missing ? $"there is no link to {string.Join(", ", missing)} yet." : null),
    ]);

    private static string[] Missing(MeshView view, ImmutableArray<PeerState> peers) =>
    [
        .. peers.Where(IsAwaited)
            .Select(peer => peer.Node)
            .Where(peer => view.Members.Any(member => member.Name == peer && member is { Reachable: true, Status: MemberStatus.Up })),
    ];

    private static bool IsAwaited(PeerState peer) =>
        peer.Suspicion.Cause == SuspicionCause.NeverConnected && peer.KnownFor < FirstContact;
}
