using Akka.Actor;
using Akka.Cluster;
using Mesh.Membership;

namespace Mesh.Tests.Membership;

public sealed class JoinConfirmationTests
{
    private static readonly MeshMember Self = CreateMember(1, MemberStatus.Up);
    private static readonly MeshMember Admitter = CreateMember(2, MemberStatus.Up);
    private static readonly MeshMember Joiner = CreateMember(3, MemberStatus.Joining);

    private readonly HashSet<string> _seenBy = [Admitter.Name];
    private readonly JoinConfirmation _confirmation;

    public JoinConfirmationTests()
    {
        _confirmation = new(member => _seenBy.Contains(member.Name), isSuspect: _ => false);
        _confirmation.FindUnawareMember(CreateView(Self with { Status = MemberStatus.Joining }, Admitter, Joiner));
        _seenBy.Clear(); // as after each change of the gossip
    }

    [Fact]
    public void FindUnawareMember_JoinerHasNeverSeenTheGossip_ReturnsItOnlyAfterTheLastFullMemberHasGone()
    {
        Assert.Null(_confirmation.FindUnawareMember(CreateView(Self, Admitter, Joiner)));
        Assert.Equal(Joiner, _confirmation.FindUnawareMember(CreateView(Self, Admitter with { Reachable = false }, Joiner)));
        Assert.Equal(Joiner, _confirmation.FindUnawareMember(CreateView(Self, Joiner)));
    }

    [Fact]
    public void FindUnawareMember_JoinerHasSeenTheGossipOnce_ReturnsNull()
    {
        _seenBy.Add(Joiner.Name);
        _confirmation.FindUnawareMember(CreateView(Self with { Status = MemberStatus.Joining }, Joiner));
        _seenBy.Clear();

        Assert.Null(_confirmation.FindUnawareMember(CreateView(Self, Joiner)));
    }

    [Fact]
    public void FindUnawareMember_MemberIsUnreachableOrHasJoinedLater_ReturnsNull()
    {
        var unreachable = Joiner with { Reachable = false };

        Assert.Null(_confirmation.FindUnawareMember(CreateView(Self, unreachable)));
        Assert.Null(_confirmation.FindUnawareMember(CreateView(Self, unreachable, CreateMember(4, MemberStatus.Joining))));
    }

    private static MeshView CreateView(MeshMember self, params MeshMember[] others) => MeshView.Empty with { Self = self, Members = [self, .. others] };

    private static MeshMember CreateMember(int number, MemberStatus status) => new(
        $"replica-{number}", new(new Address("akka.ssl.tcp", "mesh", $"10.0.0.{number}", 4053), number),
        status, Reachable: true, [], [], Weight: 1, DataPort: 4054, Voter: false, "1.0.0");
}
