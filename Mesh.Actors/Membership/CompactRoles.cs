using System.Collections.Immutable;
using Mesh.Configuration;

namespace Mesh.Membership;

/// <summary>Joins the roles of a node's services and schedules into one Akka role, and splits that role again. Pure.</summary>
/// <remarks>Akka computes the leader of every role for each gossip message, and a stored service has eight roles.</remarks>
internal static class CompactRoles
{
    private const char Separator = ',';

    private static readonly ImmutableArray<string> Prefixes =
    [
        NodeRoles.ServicePrefix, NodeRoles.KeyedPrefix, NodeRoles.StrictPrefix, NodeRoles.TypedPrefix, NodeRoles.DurablePrefix,
        NodeRoles.MailPrefix, NodeRoles.StatePrefix, NodeRoles.ClassPrefix, NodeRoles.ConcurrentStartsPrefix, NodeRoles.SchedulePrefix,
        NodeRoles.EventsPrefix,
    ];

    /// <summary>Returns the roles to announce. Nodes with the same services get the same role, whose text Akka then sends once.</summary>
    public static string[] Pack(IReadOnlyCollection<string> roles)
    {
        string[] packed = [.. roles.Where(CanPack).Order(StringComparer.Ordinal)];
        return packed.Length == 0 ? [.. roles] : [.. roles.Except(packed), NodeRoles.CompactPrefix + string.Join(Separator, packed)];
    }

    /// <summary>Returns a member's roles as they were before <see cref="Pack"/>, in any order.</summary>
    public static IEnumerable<string> Unpack(IEnumerable<string> roles) =>
        roles.SelectMany(role => IsPacked(role) ? role[NodeRoles.CompactPrefix.Length..].Split(Separator) : [role]);

    private static bool IsPacked(string role) => role.StartsWith(NodeRoles.CompactPrefix, StringComparison.Ordinal);

    private static bool CanPack(string role) =>
        !role.Contains(Separator, StringComparison.Ordinal) && Prefixes.Any(prefix => role.StartsWith(prefix, StringComparison.Ordinal));
}
