using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>
/// Detects that no node can join. Akka's leader admits nodes only while the members with the voter role are at least the majority that
/// applied when it started, and a node that became a voter while running gets the role only at its next start. Pure.
/// </summary>
internal static class JoinBlock
{
    /// <summary>Returns the alarm for it; null if nodes can join, or if this node is not the leader.</summary>
    public static Alarm? Judge(MeshView view, Quorum voters)
    {
        if (voters.List.Number == 0 || view.Self is not { } self || !self.Address.Equals(view.Leader)
            || view.Members.Count(HasRole) >= voters.MajorityAtStart)
        {
            return null;
        }

        string[] late = [.. view.Members.Where(member => member.Voter && !HasRole(member)).Select(member => member.Name)];
        return late is [var first, ..]
            ? AlarmOf(late, $"{first}. That node became a voter while it was running, and counts as a voter for admitting new nodes "
                + "only after a restart.")
            : voters.Majority < voters.MajorityAtStart
                ? AlarmOf([self.Name], $"{self.Name}. That node is the cluster's leader, and still requires the number of voters that was "
                    + "a majority when it started.")
            : null;
    }

    private static Alarm AlarmOf(string[] nodes, string whom) => new(
        "voters-not-restarted", nodes[0], [.. nodes], $"New nodes cannot join the cluster. Restart {whom}");

    private static bool HasRole(MeshMember member) => member.Roles.Contains(NodeRoles.Voter);
}
