using Akka.Actor;
using Akka.Cluster;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Tests.Support;

/// <summary>Creates members of a cluster that does not exist.</summary>
internal static class Members
{
    /// <summary>A member that is Up and offers no service.</summary>
    public static MeshMember Of(string name, int incarnation = 1, bool reachable = true) => new(
        name,
        new UniqueAddress(new Address("akka.tcp", "mesh", name, 4053), incarnation),
        MemberStatus.Up,
        reachable,
        [],
        [],
        Weight: 1,
        DataPort: 4054,
        Voter: false,
        "1.0.0");

    /// <summary>Creates members with random names.</summary>
    public static MeshMember[] Many(int count, int seed = 1)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, count).Select(i => Of($"node{random.Next():x8}-{i}", random.Next(1, int.MaxValue)))];
    }

    /// <summary>Returns the members' identities.</summary>
    public static NodeIdentity[] Identities(this IEnumerable<MeshMember> members) => [.. members.Select(member => member.Identity)];
}
