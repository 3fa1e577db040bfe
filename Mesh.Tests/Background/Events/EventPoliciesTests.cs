using Mesh.Keys;
using Microsoft.AspNetCore.Authorization;

namespace Mesh.Tests.Background;

public sealed class EventPoliciesTests
{
    [Theory]
    [InlineData(typeof(Payroll), typeof(Payroll), true)]
    [InlineData(typeof(Payroll), typeof(PayrollClosed), true)]
    [InlineData(typeof(Payroll), typeof(BonusGranted), false)]
    [InlineData(typeof(Bulletin), typeof(Bulletin), true)]
    [InlineData(typeof(Bulletin), typeof(SecretBulletin), false)]
    public void AreAmong_GatewayHasCheckedOnlyABareAuthorize_HoldsForEventsThatNeedNoMore(Type topic, Type published, bool isSent) =>
        Assert.Equal(isSent, EventPolicies.AreAmong(EventPolicies.Of(topic, published), EventPolicies.Identify([new AuthorizeAttribute()])));

    [Fact]
    public void AreAmong_GatewayHasCheckedEachAttributeInAnotherOrder_Holds() => Assert.True(EventPolicies.AreAmong(
        EventPolicies.Of(typeof(Payroll), typeof(BonusGranted)),
        EventPolicies.Identify([new AuthorizeAttribute(), new AuthorizeAttribute("other"), new AuthorizeAttribute { Roles = "admin" }])));

    [Authorize]
    private record Payroll;

    private sealed record PayrollClosed : Payroll;

    [Authorize(Roles = "admin")]
    private sealed record BonusGranted : Payroll;

    [AllowAnonymous]
    private record Bulletin;

    [Authorize(Roles = "admin")]
    private sealed record SecretBulletin : Bulletin;
}
