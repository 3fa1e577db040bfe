using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

/// <summary>A node of 1.8 would put a member whose name is in a role on the ring under another name.</summary>
public sealed class NameRoleTests
{
    private const string NameRole = NodeRoles.NamePrefix + "a";

    [Fact]
    public void Read_NameIsInARole_TakesTheVersionAsItIs()
    {
        var member = MemberRoles.Read(Members.Of("b").Node, MemberStatus.Up, reachable: true, [NameRole], "1.0.0+build");

        Assert.Equal(("a", "1.0.0+build"), (member.Name, member.AppVersion));
    }

    [Theory]
    [InlineData(NameRole, false, typeof(Refused))]
    [InlineData(NameRole, true, typeof(InCluster))]
    [InlineData(NodeRoles.ReadsNames, false, typeof(InCluster))]
    public void Join_AMemberHasANameRole_IsRefusedToAnEarlierRelease(string role, bool isCurrent, Type answer)
    {
        var self = new JoiningNode(1, 1, "", [], "a", new("a", 4053), 1);
        var policy = new JoinPolicy(self, [Members.Of("a") with { Roles = [role] }], new(default, true, 1), Vote: null, IsCommitted: false, _ => false);

        Assert.IsType(answer, policy.Answer(self with { Name = "c", Address = new("c", 4053), ReadsNameRoles = isCurrent }).Answer);
    }

    [Theory]
    [InlineData(NameRole, MemberStatus.Joining, false, true)]
    [InlineData(NameRole, MemberStatus.Joining, true, false)]
    [InlineData(NameRole, MemberStatus.Up, false, false)]
    [InlineData("web", MemberStatus.Joining, false, false)]
    public void Monitor_MemberOfAnEarlierRelease_EndsOnlyAJoinerWithANameRole(string role, MemberStatus status, bool isPeerCurrent, bool ends)
    {
        var self = Members.Of("a") with { Status = status, Roles = [role, NodeRoles.ReadsNames] };
        var peer = Members.Of("b") with { Roles = isPeerCurrent ? [NodeRoles.ReadsNames] : [] };

        Assert.Equal(ends, NameRoleMonitor.FindError(MeshView.Empty with { Self = self, Members = [self, peer] }) is not null);
    }
}
