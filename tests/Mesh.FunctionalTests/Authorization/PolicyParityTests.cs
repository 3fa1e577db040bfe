using System.Security.Cryptography;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>The application maps an endpoint of its own for each method, with the method's attributes.</summary>
[MeshService("policies")]
public interface IPolicies
{
    ValueTask Plain();

    [Authorize]
    ValueTask Authenticated();

    [Authorize(Roles = "admin, owner")]
    ValueTask Roles();

    [Permission("refund")]
    ValueTask AuthorizeWithRequirement();

    [RequiresPermission("refund")]
    ValueTask RequirementOnly();

    [RequiresPermission("refund")]
    [AllowAnonymous]
    ValueTask Anonymous();

    [Authorize("staff")]
    ValueTask SchemeOfPolicy();

    [Authorize(AuthenticationSchemes = "Staff", Roles = "admin")]
    ValueTask SchemeOfAttribute();

    [Authorize("any-admin")]
    ValueTask TwoSchemes();
}

/// <summary>Runs the same attributes, policies and users against an ASP.NET Core endpoint and against a service.</summary>
[Collection(nameof(SecuredApp))]
public sealed class PolicyParityTests(SecuredApp app)
{
    private static readonly string?[] Claims =
        [null, "name=ben", "role=admin", "permission=refund", "scope=orders", "scope=orders permission=refund"];

    public static TheoryData<string> Methods => [.. typeof(IPolicies).GetMethods().Select(method => method.Name)];

    [Theory]
    [MemberData(nameof(Methods))]
    public async Task Method_AnyUserOfEitherScheme_GetsTheStatusOfAnEndpoint(string method)
    {
        // The fallback policy of a method without attributes belongs to the endpoint of MapMeshServices.
        var prefix = method == nameof(IPolicies.Plain) ? "default" : "open";
        var statuses = new HashSet<int>();
        foreach (var (customer, staff) in Claims.SelectMany(customer => Claims.Select(staff => (customer, staff))))
        {
            var expected = await app.SendAsync($"POST /own/{method}", customer, staff);
            var actual = await app.SendAsync($"POST /{prefix}/v1/services/policies/a/{method}", customer, staff);

            Assert.Equal((customer, staff, expected), (customer, staff, actual));
            statuses.Add(actual);
        }

        Assert.Contains(204, statuses);
        Assert.Equal(method != nameof(IPolicies.Anonymous), statuses.Contains(401));
    }

    [Theory]
    [InlineData("Staff", null)]
    [InlineData("Customers", "unauthenticated")]
    [InlineData("AuthenticationTypes.Federation", "unauthenticated")] // either of the two schemes may have issued it
    [InlineData("Kerberos", "unauthenticated")] // the name of no scheme
    public async Task PolicyWithScheme_UserFromCode_IsJudgedByItsAuthenticationType(string authenticationType, string? code)
    {
        var mesh = app.Services.GetRequiredService<IMesh>()
            .WithContext(MeshUser.From(SecuredApp.CreateUser("name=ben", authenticationType)));

        var refusal = await Record.ExceptionAsync(() => mesh.Get<IPolicies>("a").SchemeOfPolicy().AsTask());

        Assert.Equal(code, refusal is null ? null : Assert.IsType<MeshException>(refusal).Code);
    }

    [Fact]
    public async Task AttributeWithScheme_UserOfUnknownScheme_IsRefused()
    {
        var mesh = app.Services.GetRequiredService<IMesh>().WithContext(MeshUser.From(SecuredApp.CreateUser("role=admin")));

        var refusal = await Assert.ThrowsAsync<MeshException>(() => mesh.Get<IPolicies>("a").SchemeOfAttribute().AsTask());

        Assert.Equal("unauthenticated", refusal.Code);
    }

    [Theory]
    [InlineData(nameof(IPolicies.Authenticated), 204)]
    [InlineData(nameof(IPolicies.SchemeOfPolicy), 401)]
    public async Task Method_HandlerOfASecondSchemeThrows_FailsOnlyIfItNeedsThatScheme(string method, int status) =>
        Assert.Equal(status, await app.SendAsync($"POST /open/v1/services/policies/a/{method}", "name=ben", staff: "outage"));

    [Fact]
    public async Task Method_UserOfASecondSchemeExceedsTheContext_Gets413()
    {
        var roles = Enumerable.Range(0, 150).Select(number => $"role={Convert.ToHexString(SHA256.HashData([(byte)number]))}");

        Assert.Equal(413, await app.SendAsync("POST /open/v1/services/policies/a/SchemeOfPolicy", "name=ben", string.Join(' ', roles)));
    }
}

internal sealed class PoliciesService : IPolicies
{
    public ValueTask Plain() => default;

    public ValueTask Authenticated() => default;

    public ValueTask Roles() => default;

    public ValueTask AuthorizeWithRequirement() => default;

    public ValueTask RequirementOnly() => default;

    public ValueTask Anonymous() => default;

    public ValueTask SchemeOfPolicy() => default;

    public ValueTask SchemeOfAttribute() => default;

    public ValueTask TwoSchemes() => default;
}

[AttributeUsage(AttributeTargets.Method)]
internal sealed class PermissionAttribute(string name) : AuthorizeAttribute, IAuthorizationRequirementData
{
    public string Name => name;

    public IEnumerable<IAuthorizationRequirement> GetRequirements() => new RequiresPermissionAttribute(name).GetRequirements();
}

[AttributeUsage(AttributeTargets.Method)]
internal sealed class RequiresPermissionAttribute(string name) : Attribute, IAuthorizationRequirementData
{
    public string Name => name;

    public IEnumerable<IAuthorizationRequirement> GetRequirements() =>
        new AuthorizationPolicyBuilder().RequireClaim("permission", name).Requirements;
}
