using System.Collections.Immutable;
using Akka.Cluster;

namespace Mesh.Membership;

/// <summary>Decides which of two members with the same name must end. Pure; all members reach the same decision.</summary>
internal static class DuplicateNamePolicy
{
    /// <summary>
    /// Returns the healthy member that owns this node's name; null if this node may keep it. Two nodes that ask at the same time
    /// are both admitted: of these, the one with the lower incarnation stays.
    /// </summary>
    /// <param name="self">This node, as a member.</param>
    /// <param name="members">All members.</param>
    public static MeshMember? HolderOf(MeshMember self, ImmutableArray<MeshMember> members) =>
        members.FirstOrDefault(member => member.Name == self.Name && TakesPrecedence(member, self));

    /// <summary>Whether another member stays if it cannot be in one cluster with this node.</summary>
    public static bool TakesPrecedence(MeshMember member, MeshMember self) =>
        member.Address != self.Address
        && member is { Status: MemberStatus.Up, Reachable: true }
        && (self.Status != MemberStatus.Up || IsBefore(member, self));

    /// <summary>Returns why a node ends whose name another member owns.</summary>
    public static string Describe(MeshMember holder) =>
        $"mesh.node.name is {holder.Name}; it must be unique, but the node at {Voters.AddressOf(holder.Address)} has the same name.";

    private static bool IsBefore(MeshMember one, MeshMember other) => one.Incarnation != other.Incarnation
        ? one.Incarnation < other.Incarnation
        : string.CompareOrdinal(one.Address.ToString(), other.Address.ToString()) < 0;
}
