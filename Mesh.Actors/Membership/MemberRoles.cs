using System.Collections.Immutable;
using System.Globalization;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Reads a member's name, services and settings from its Akka roles. <see cref="NodeRoles"/> lists them.</summary>
internal static class MemberRoles
{
    /// <summary>Reads a member from Akka's gossip. Invalid roles and names count as missing: the node runs another version.</summary>
    public static MeshMember Read(Member member, bool reachable) =>
        Read(member.UniqueAddress, member.Status, reachable, member.Roles, member.AppVersion.Version);

    /// <inheritdoc cref="Read(Member, bool)"/>
    public static MeshMember Read(
        UniqueAddress node, MemberStatus status, bool reachable, IEnumerable<string> unsorted, string appVersion)
    {
        var roles = CompactRoles.Unpack(unsorted).Order(StringComparer.Ordinal).ToImmutableArray();
        var name = After(roles, NodeRoles.NamePrefix).FirstOrDefault(NodeIdentity.IsName);
        return new MeshMember(
            name ?? $"{node.Address.Host}:{node.Address.Port}",
            node,
            status,
            reachable,
            roles,
            [.. After(roles, NodeRoles.ServicePrefix).Where(NameRules.IsService)],
            Number(roles, NodeRoles.WeightPrefix, 1, RingMember.MaxWeight) ?? 1,
            Number(roles, NodeRoles.DataPortPrefix, 1, ushort.MaxValue) ?? 0,
            roles.Contains(NodeRoles.Voter),
            appVersion);
    }

    /// <summary>See <see cref="MeshMember.ReadLease"/>.</summary>
    public static TimeSpan? ReadLeaseOf(ImmutableArray<string> roles) =>
        Number(roles, NodeRoles.ReadLeasePrefix, 1, int.MaxValue) is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : null;

    /// <summary>See <see cref="MeshMember.FindConcurrentStarts"/>.</summary>
    public static int? FindConcurrentStarts(ImmutableArray<string> roles, string service) =>
        ParseNumber(RoleIndex.Get(roles).After(NodeRoles.ConcurrentStartsPrefix).Find(service), 1, ushort.MaxValue);

    private static int? Number(ImmutableArray<string> roles, string prefix, int least, int most) =>
        After(roles, prefix) is [var first, ..] ? ParseNumber(first, least, most) : null;

    private static int? ParseNumber(string? text, int least, int most) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number >= least && number <= most
            ? number
            : null;

    private static ImmutableArray<string> After(ImmutableArray<string> roles, string prefix) => RoleIndex.Get(roles).After(prefix).Values;
}
