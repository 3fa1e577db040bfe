using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Tests.Support;
using Mesh.Tests.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Membership;

public sealed class CompactRolesTests
{
    [Fact]
    public void Pack_RolesOfServices_BecomeOneRoleThatMembersReadAsBefore()
    {
        string[] roles = ["blue", "data:4054", "keyed:cart", "mesh-all-events:t:cart:a,b", "service:cart", "service:echo", "voter"];

        var packed = CompactRoles.Pack(roles);
        var member = MemberRoles.Read(Members.Of("a").Node, MemberStatus.Up, reachable: true, packed, "1.0.0+a");

        Assert.Equal(["blue", "data:4054", "mesh-all-events:t:cart:a,b", "voter", "mesh-compact:keyed:cart,service:cart,service:echo"], packed);
        Assert.Equal(roles, member.Roles);
        Assert.Equal(["cart", "echo"], member.Services.AsEnumerable());
    }

    [Theory]
    [InlineData(false, typeof(Refused))]
    [InlineData(true, typeof(InCluster))]
    public void Join_AMemberHasCompactRoles_IsRefusedToAnEarlierRelease(bool isCurrent, Type answer)
    {
        var self = new JoiningNode(1, 1, "", [], "a", new("a", 4053), 1);
        var policy = new JoinPolicy(
            self, [Members.Of("b") with { Roles = [NodeRoles.WritesCompact] }], new(default, true, 1), Vote: null, IsCommitted: false, _ => false);

        Assert.IsType(answer, policy.Answer(self with { Name = "c", Address = new("c", 4053), ReadsCompactRoles = isCurrent }).Answer);
    }

    [Theory]
    [InlineData(MemberStatus.Joining, false, 1, 0)]
    [InlineData(MemberStatus.Up, false, 0, 1)]
    [InlineData(MemberStatus.Joining, true, 0, 0)]
    public void Monitor_MemberOfAnEarlierRelease_EndsAJoinerAndIsLoggedByOthers(MemberStatus status, bool isPeerCurrent, int exits, int errors)
    {
        var (log, codes) = (new ListLogger(), new List<int>());
        var monitor = new CompactRolesMonitor(new("a", new FakeTimeProvider(), log), (code, _) => codes.Add(code));
        var self = Members.Of("a") with { Status = status, Roles = [NodeRoles.ReadsCompact] };
        var view = MeshView.Empty with { Self = self, Members = [self, Members.Of("b") with { Roles = isPeerCurrent ? self.Roles : [] }] };

        monitor.Update(view);
        monitor.Update(view);

        Assert.Equal(Enumerable.Repeat(78, exits), codes);
        Assert.Equal(errors, log.Lines.Count);
    }
}
