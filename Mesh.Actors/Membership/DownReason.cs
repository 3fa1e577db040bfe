using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Why a member was downed, as far as this node can see. Pure.</summary>
internal static class DownReason
{
    /// <param name="member">The member.</param>
    /// <param name="members">All members.</param>
    /// <param name="voters">The addresses of the voters.</param>
    public static string Of(MeshMember member, IEnumerable<MeshMember> members, ImmutableArray<HostPort> voters)
    {
        if (!member.Reachable)
        {
            return "the node was unreachable";
        }

        if (member.IsReplica)
        {
            return "requested by an operator or by the node itself, or the node was on the smaller side of a network partition";
        }

        var present = members.Where(other => other.Reachable).Select(other => Voters.AddressOf(other.Address)).ToHashSet();
        var missing = voters.Where(voter => !present.Contains(voter)).ToArray();
        return voters.Length - missing.Length < Voters.Majority(voters.Length)
            ? $"this side of the cluster has no quorum without the voters {string.Join(" and ", missing.AsEnumerable())}"
            : "requested by an operator, or by the node itself";
    }
}
