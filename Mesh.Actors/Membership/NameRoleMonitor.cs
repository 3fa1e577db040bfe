using Akka.Cluster;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Keeps a node whose name is in a role out of a cluster with members that cannot read that role. Pure.</summary>
/// <remarks>Such a member would put the node on the ring under its address. <see cref="JoinPolicy"/> refuses the opposite case.</remarks>
internal static class NameRoleMonitor
{
    public const string Error = "Cannot join: a member runs a release before Mesh 1.9.0, and this node calls ConfigureAkka in an application "
        + "that references Akka.Cluster.Sharding. Upgrade all nodes first, and add ConfigureAkka in a second deployment.";

    /// <summary>Returns why a joining node must end; null if it may continue. This finds what the check before the join could not know.</summary>
    public static string? FindError(MeshView view) =>
        view.Self is { Status: MemberStatus.Joining or MemberStatus.WeaklyUp } self && HasNameRole(self) && view.Members.Any(CannotReadNameRole)
            ? Error
            : null;

    public static bool HasNameRole(MeshMember member) => member.Roles.Any(role => role.StartsWith(NodeRoles.NamePrefix, StringComparison.Ordinal));

    public static bool CannotReadNameRole(MeshMember member) =>
        member is { DataPort: > 0, Status: MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up }
        && !member.Roles.Contains(NodeRoles.ReadsNames);
}
