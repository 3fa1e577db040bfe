using Akka.Cluster;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

public sealed class CompactRolesTests
{
    [Fact]
    public void Pack_RolesOfServices_BecomeOneRoleThatMembersReadAsBefore()
    {
        string[] roles = ["blue", "data:4054", "keyed:cart", "mesh-all-events:t:cart:a,b", "service:cart", "service:echo", "voter"];

        var packed = CompactRoles.Pack(roles);
        var member = MemberRoles.Read(Members.Of("a").Node, MemberStatus.Up, reachable: true, packed, "1.0.0");

        Assert.Equal(["blue", "data:4054", "mesh-all-events:t:cart:a,b", "voter", "mesh-compact:keyed:cart,service:cart,service:echo"], packed);
        Assert.Equal(roles, member.Roles);
        Assert.Equal(["cart", "echo"], member.Services.AsEnumerable());
    }
}
