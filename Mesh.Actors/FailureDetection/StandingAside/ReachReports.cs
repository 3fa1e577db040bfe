using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>Decides which peers must learn that a replica cannot reach them. Two replicas without a connection need a third for that. Pure.</summary>
internal static class ReachReports
{
    /// <summary>Returns the report for each peer that is not <see cref="Reach.Reached"/>.</summary>
    /// <param name="own">This replica's status.</param>
    /// <param name="peers">The peers that this replica hears.</param>
    public static Dictionary<NodeIdentity, Reach> Create(ReplicaStatus own, IReadOnlyCollection<PeerStatus> peers)
    {
        // A peer with a late thread pool can blame a port that works.
        PeerStatus[] reporters = [.. peers.Where(peer => !peer.Status.Unreached.IsEmpty && peer.Status.IsPoolHealthy)];
        var reports = new Dictionary<NodeIdentity, Reach>();
        foreach (var peer in peers)
        {
            PeerStatus[] accusers = [.. reporters.Where(reporter => reporter.Status.CannotReach(peer.Node))];
            if (accusers.Any(accuser => peer.Status.CannotReach(accuser.Node)))
            {
                reports[peer.Node] = Reach.CutOff;
            }
            else if (accusers.Length > 0 || own.CannotReach(peer.Node))
            {
                reports[peer.Node] = Reach.Unreached;
            }
        }

        return reports;
    }
}
