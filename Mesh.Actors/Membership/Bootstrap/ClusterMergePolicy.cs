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
            ? $"this node is in cluster {own.Id} ({Show(own)}), and there is cluster {other.Id} ({Show(other)}); the one "
                + "without a majority of voters ends, else the one with the larger id."
            : null;
    }

    private static string Show(ClusterStatus status) =>
        $"{status.ReachableVoters} voters in sight, {(status.HasQuorum ? "a" : "no")} majority";
}
