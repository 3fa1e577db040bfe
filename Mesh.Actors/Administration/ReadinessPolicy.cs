using System.Collections.Immutable;
using Akka.Cluster;
using Mesh.FailureDetection;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Decides whether the core of a node accepts requests; features add checks of their own. Pure.</summary>
internal static class ReadinessPolicy
{
    /// <summary>
    /// How long a starting node waits for its first connection to a peer. After that, it routes requests around the peer.
    /// </summary>
    internal static readonly TimeSpan FirstContact = TimeSpan.FromSeconds(10);

    private const string LinksCheck = "links";

    /// <summary>Whether the node is ready, and also has its first connection to every new peer.</summary>
    public static bool IsReadyAndLinked(this Readiness readiness) =>
        readiness.IsReady && !readiness.Checks.Any(check => check is { Name: LinksCheck, Warning: not null });

    public static Readiness Judge(
        MeshView view,
        ImmutableArray<PeerState> peers,
        LeaseState lease,
        bool isDraining = false,
        bool hasRoutes = true,
        string silentVoters = "",
        bool hasBeenReady = false,
        bool isExiting = false) => new(
    [
        new("drain", isDraining || isExiting ? $"this node is {(isDraining ? "draining" : "exiting")} and accepts no new work." : null),
        new("member", view.Self is { Status: MemberStatus.Up }
            ? hasRoutes ? null : "this node is Up, but its routes are not built yet."
            : $"this node is {view.Self?.Status.ToString() ?? "not in a cluster"}; its status must be Up."),
        new("lease", lease.Holds ? null
            : $"no lease: only {lease.Answering} of {lease.Voters} voters answer, and a quorum (a majority) is required."
            + (silentVoters.Length == 0
                ? string.Empty
                : $" Start these voters at their addresses, or repair the network to them: {silentVoters}.")),
        CheckLinks(view, peers, hasBeenReady),
    ]);

    /// <summary>
    /// Only a node that has never been ready waits for links. Otherwise one slow joining node would take all other nodes out of their load
    /// balancer at the same time.
    /// </summary>
    private static ReadinessCheck CheckLinks(MeshView view, ImmutableArray<PeerState> peers, bool hasBeenReady)
    {
        var missing = Missing(view, peers);
        if (missing.Length == 0)
        {
            return new(LinksCheck, null);
        }

        var text = $"this node is not connected to {string.Join(", ", missing)} yet.";
        return hasBeenReady ? new(LinksCheck, null) { Warning = text } : new(LinksCheck, text);
    }

    private static string[] Missing(MeshView view, ImmutableArray<PeerState> peers) =>
    [
        .. peers.Where(IsAwaited)
            .Select(peer => peer.Node)
            .Where(peer => view.Members.Any(member => member.Name == peer && member is { Reachable: true, Status: MemberStatus.Up })),
    ];

    private static bool IsAwaited(PeerState peer) =>
        peer.Suspicion.Cause == SuspicionCause.NeverConnected && peer.KnownFor < FirstContact;
}
