using Akka.Cluster;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Decides whether a member in replica mode lets a node join now. Pure.</summary>
/// <remarks>
/// Akka makes no node a full member while a member is unreachable. A node that joined then would give up, become unreachable itself, and
/// so delay the removal of the unreachable members again and again.
/// </remarks>
internal static class ReplicaAdmission
{
    /// <summary>Returns why the node has to wait; null if it may join.</summary>
    /// <param name="view">This member's view.</param>
    /// <param name="isLeaving">Whether this member is shutting down.</param>
    /// <param name="asker">The address of the node that wants to join. Akka replaces an earlier process at that address at once.</param>
    public static string? FindObstacle(MeshView view, bool isLeaving, HostPort asker)
    {
        if (isLeaving || view.Self is not { Status: MemberStatus.Up })
        {
            return "the members that have answered are starting or stopping";
        }

        var unreachable = view.Members.FirstOrDefault(member =>
            member is { Reachable: false, Status: not (MemberStatus.Down or MemberStatus.Exiting) } && Voters.AddressOf(member.Address) != asker);
        return unreachable is null ? null : $"the cluster must first remove the unreachable node {unreachable.Name}";
    }
}
