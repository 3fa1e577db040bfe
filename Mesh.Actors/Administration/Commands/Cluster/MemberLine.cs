using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Inspection;
using Mesh.Membership;

namespace Mesh.Administration;

/// <summary>Formats a member as a line that scripts can split at the bars, and as JSON.</summary>
internal static class MemberLine
{
    /// <summary>Formats <c>address | [roles] | status | unreachable or nothing | version</c>, with the application's roles and <c>voter</c>.</summary>
    /// <param name="member">The member.</param>
    /// <param name="unreachable">Whether any member finds it unreachable.</param>
    /// <param name="before">Text before it on the line.</param>
    public static OutputPart Of(Member member, bool unreachable, params ImmutableArray<OutputSpan> before) => Output.LineOf(
    [
        .. before,
        $"{member.Address} | [{string.Join(',', RolesOf(member).Where(role => role == NodeRoles.Voter || !NodeRoles.IsReserved(role)))}] | ",
        new(StatusOf(member), member.Status == MemberStatus.Up ? Tone.Good : Tone.Doubtful),
        " | ",
        new(unreachable ? "unreachable" : "", Tone.Bad),
        $" | {member.AppVersion}",
    ]);

    /// <summary>Formats a member as JSON, with all its roles.</summary>
    public static JsonObject DocumentOf(Member member, bool unreachable) => new()
    {
        ["address"] = member.Address.ToString(),
        ["roles"] = new JsonArray([.. RolesOf(member).Select(role => (JsonNode)role)]),
        ["status"] = StatusOf(member),
        ["reachable"] = !unreachable,
        ["version"] = member.AppVersion.ToString(),
    };

    /// <summary>The status as a lower-case word.</summary>
    public static string StatusOf(Member member) => member.Status.ToString().ToLowerInvariant();

    private static IEnumerable<string> RolesOf(Member member) => CompactRoles.Unpack(member.Roles).Order(StringComparer.Ordinal);
}
