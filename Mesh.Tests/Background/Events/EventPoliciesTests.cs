using Mesh.Keys;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;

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
        Assert.Equal(isSent, EventPolicies.AreAmong(EventPolicies.Of(topic, published), EventPolicies.Of(typeof(Payroll), typeof(Payroll))));

    [Fact]
    public void AreAmong_GatewayHasCheckedEachAttributeInAnotherOrder_Holds() => Assert.True(EventPolicies.AreAmong(
        EventPolicies.Of(typeof(Payroll), typeof(BonusGranted)),
        EventPolicies.Of(typeof(Audit), typeof(Audit))));

    [Theory]
    [InlineData(typeof(ForUsers), true)]
    [InlineData(typeof(AlsoForUsers), true)]
    [InlineData(typeof(ForAdmins), false)]
    [InlineData(typeof(ForUsersOfBerlin), false)]
    public void AreAmong_AttributeHasItsOwnRequirements_HoldsOnlyForEqualArguments(Type published, bool isSent) =>
        Assert.Equal(isSent, EventPolicies.AreAmong(EventPolicies.Of(published, published), EventPolicies.Of(typeof(ForUsers), typeof(ForUsers))));

    [Fact]
    public void Of_ArraysInTheArgumentsDiffer_Differs() => Assert.NotEqual(
        EventPolicies.Of(typeof(ForUsersOfBerlin), typeof(ForUsersOfBerlin)), EventPolicies.Of(typeof(ForUsersOfParis), typeof(ForUsersOfParis)));

    [Authorize]
    [Authorize("other")]
    [Authorize(Roles = "admin")]
    private sealed record Audit;

    [Needs("user")]
    private record ForUsers;

    private sealed record AlsoForUsers : ForUsers;

    [Needs("admin")]
    private sealed record ForAdmins;

    [Needs("user", Offices = ["Berlin"])]
    private sealed record ForUsersOfBerlin;

    [Needs("user", Offices = ["Paris"])]
    private sealed record ForUsersOfParis;

    [AttributeUsage(AttributeTargets.Class)]
    private sealed class NeedsAttribute(string role) : Attribute, IAuthorizationRequirementData
    {
        public string[] Offices { get; set; } = [];

        public IEnumerable<IAuthorizationRequirement> GetRequirements() => [new RolesAuthorizationRequirement([role, .. Offices])];
    }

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
