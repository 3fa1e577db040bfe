using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Membership;

/// <summary>On a node with compact roles, reports the members that cannot read them. Not thread-safe.</summary>
/// <remarks><see cref="JoinPolicy"/> refuses such nodes, but a member of an earlier release admits any node.</remarks>
/// <param name="node">The node's log.</param>
/// <param name="end">Ends this node with an exit code and a reason.</param>
internal sealed class CompactRolesMonitor(NodeContext node, Action<int, string> end)
{
    private NodeIdentity? _reported;

    /// <summary>Ends a node that is still joining. A full member only logs, because one old node must not end the whole cluster.</summary>
    public void Update(MeshView view)
    {
        var older = view.Members.FirstOrDefault(member =>
            member is { DataPort: > 0, Status: MemberStatus.Joining or MemberStatus.WeaklyUp or MemberStatus.Up }
            && !member.Roles.Contains(NodeRoles.ReadsCompact));
        if (view.Self is not { } self || older is null || older.Identity == _reported)
        {
            return;
        }

        _reported = older.Identity;
        if (self.Status is MemberStatus.Joining or MemberStatus.WeaklyUp)
        {
            end(
                ExitCode.BadConfiguration,
                $"mesh.cluster.compact-roles is on; it must be off until all nodes run Mesh 1.8.0 or later. The member {older.Name} runs an "
                + "earlier release, and would not see this node's services.");
        }
        else
        {
            node.Log.CompactRolesUnreadable(older.Name);
        }
    }
}
