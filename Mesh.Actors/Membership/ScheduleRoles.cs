using Akka.Cluster;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Writes and reads the roles with which nodes announce their schedules: <c>mesh-schedule:NAME:HASH</c>. Pure.</summary>
/// <remarks>A member counts until it exits or is downed, so a node that drains or is unreachable keeps its definitions in force.</remarks>
internal static class ScheduleRoles
{
    public static string Create(string name, string hash) => $"{NodeRoles.SchedulePrefix}{name}:{hash}";

    /// <summary>Returns the sorted names of the schedules that any member has.</summary>
    public static string[] ListNames(IEnumerable<MeshMember> members) =>
        [.. GetAll(members).Select(definition => definition.Split(':')[0]).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Returns whether a member has a schedule, with any definition.</summary>
    public static bool HasName(IEnumerable<MeshMember> members, string name) =>
        GetIndexes(members).Any(index => index.Find(name) is not null);

    /// <summary>Returns whether a member has one definition of a schedule.</summary>
    public static bool HasDefinition(IEnumerable<MeshMember> members, string name, string hash) =>
        GetIndexes(members).Any(index => index.Contains($"{name}:{hash}"));

    /// <summary>Returns the other names that a definition has. A name is left out if one member has both names, which no rename causes.</summary>
    public static string[] FindOtherNames(IReadOnlyCollection<MeshMember> members, string name, string hash)
    {
        var (definition, ending) = ($"{name}:{hash}", $":{hash}");
        var beside = GetAll(members.Where(member => member.RolesAfter(NodeRoles.SchedulePrefix).Contains(definition)));
        var others = GetAll(members).Where(other => other != definition && other.EndsWith(ending, StringComparison.Ordinal));
        return [.. others.Except(beside).Select(other => other.Split(':')[0])];
    }

    /// <summary>Returns whether the schedules of a member count.</summary>
    public static bool Counts(MeshMember member) => member.Status is not (MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed);

    /// <summary>Returns the definitions of the members, each as <c>NAME:HASH</c>.</summary>
    private static IEnumerable<string> GetAll(IEnumerable<MeshMember> members) => GetIndexes(members).Distinct().SelectMany(index => index.Values);

    private static IEnumerable<RoleIndex> GetIndexes(IEnumerable<MeshMember> members) =>
        members.Where(Counts).Select(member => member.RolesAfter(NodeRoles.SchedulePrefix));
}
