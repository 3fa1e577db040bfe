using Akka.Cluster;
using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.FailureDetection;

public sealed class StarvedMembersTests
{
    [Theory]
    [InlineData(MemberStatus.Up, true, 600, true)]
    [InlineData(MemberStatus.Joining, true, 29, true)]
    [InlineData(MemberStatus.Joining, true, 30, false)]
    [InlineData(MemberStatus.Leaving, true, 30, false)]
    [InlineData(MemberStatus.Up, false, 30, false)]
    public void AreKept_AnotherMemberWaitsForAChange_EndsAfter30Seconds(MemberStatus status, bool isReachable, int seconds, bool areKept)
    {
        var starved = new StarvedMembers();
        var view = MeshView.Empty with { Members = [Members.Of("other") with { Status = status, Reachable = isReachable }] };

        starved.Update(view, isAnyStarved: false, TimeSpan.Zero); // a wait before the starvation does not count
        starved.Update(view, isAnyStarved: true, TimeSpan.FromSeconds(100));
        starved.Update(view, isAnyStarved: true, TimeSpan.FromSeconds(100 + seconds));

        Assert.Equal(areKept, starved.AreKept);
    }
}
