namespace Mesh.Membership;

/// <summary>Decides which of two clusters that have found each other must end. Pure; both sides reach the same decision.</summary>
internal static class ClusterMergePolicy
{
    /// <summary>Returns why this node must end, to join the other cluster after its restart; null if its own cluster stays.</summary>
    public static string? Judge(ClusterStatus own, ClusterStatus other)
    {
        if (own.Id == other.Id)
        {
            return null;
        }

        var loses = own.HasQuorum == other.HasQuorum ? own.Id.Value > other.Id.Value : other.HasQuorum;
        return loses
            ? $"two separate clusters were found. This node is in cluster {own.Id} ({Show(own)}), and the other is cluster {other.Id} "
              + $"({Show(other)}). The cluster without a quorum shuts down; in a tie, the cluster with the larger ID does. "
              + "Restart this node, so that it joins the other cluster."
            : null;
    }

    private static string Show(ClusterStatus status) =>
        $"{status.ReachableVoters} voters reachable, {(status.HasQuorum ? "has a" : "no")} quorum";
}
