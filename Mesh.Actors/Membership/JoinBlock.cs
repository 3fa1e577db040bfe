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
        return late is [var first, ..] ? AlarmOf(late, $"{first} and start it again: it became a voter while it ran, and counts for them after its next start.")
            : voters.Majority < voters.MajorityAtStart
                ? AlarmOf([self.Name], $"{self.Name} and start it again: it leads the cluster, and waits for as many voters as were a majority when it started.")
            : null;
    }

    private static Alarm AlarmOf(string[] nodes, string whom) => new("voters-not-restarted", nodes[0], [.. nodes], $"New nodes can't join. Stop {whom}");

    private static bool HasRole(MeshMember member) => member.Roles.Contains(NodeRoles.Voter);
}
