using Mesh.Background;
using Mesh.Contracts;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

public sealed class RoleFactsTests
{
    [Fact]
    public void Member_CopiedWithOtherRoles_AnswersFromThoseRoles()
    {
        var member = Members.Of("a") with { Roles = ["state-version:carts:2", "durable:carts", "state-version:cart:1"] };
        var copy = member with { };

        Assert.Equal("1", member.StateVersionOf("cart"));
        Assert.False(member.StoresStateOf("cart"));
        Assert.True((member with { Roles = ["durable:cart"] }).StoresStateOf("cart"));
        Assert.Equal(copy, member);
    }

    [Fact]
    public void ServiceFacts_ViewCopiedWithOtherMembers_AreComputedAgain()
    {
        var member = Members.Of("a") with { Roles = ["mail:cart"] };
        var service = new ServiceView("cart", Ring.Empty, 1, [member]);

        Assert.Same(ServiceFacts.Get(service), ServiceFacts.Get(service));
        Assert.Equal("a", Assert.Single(ServiceFacts.Get(service).MailNodes));
        Assert.Empty(ServiceFacts.Get(service with { Members = [member with { Reachable = false }] }).MailNodes);
    }

    [Theory]
    [InlineData("other", "sweep", true)]
    [InlineData("other", "report", false)]
    [InlineData("owner", "sweep", false)]
    public void IsDeclaredByOtherOwner_OnlyIfAnotherOwnerHasTheSchedule_ReturnsTrue(string self, string schedule, bool expected)
    {
        var owner = Members.Of("owner") with { Services = [ScheduledRuns.Service], Roles = [ScheduleRoles.Create("sweep", "1")] };
        var view = MembershipState.Of(Members.Of(self).Node, 16).With(owner).With(Members.Of("other")).Refreshed().View;

        Assert.Equal(expected, ScheduleRules.IsDeclaredByOtherOwner(view, schedule));
    }
}
