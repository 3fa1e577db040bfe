using System.Security.Claims;
using Mesh.Contracts;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

[Fast]
public sealed class AuthorizationTests(ITestOutputHelper output) : JournalTest(output)
{
    [MeshService("safe")]
    public interface ISafe
    {
        ValueTask<string> Look();

        [Authorize(Roles = "admin")]
        ValueTask<string> Open();

        ValueTask<string> Own();

        [AllowAnonymous]
        ValueTask<string> Knock();
    }

    [MeshService("ledger")]
    [AuthorizeContract(Roles = "admin")]
    public interface ILedger
    {
        ValueTask Close();
    }

    [Theory]
    [InlineData(false, Reason.Unauthenticated)]
    [InlineData(true, Reason.None)]
    public async Task AttributeOnTheContract_CallOfAnOperator_PassesOnlyIfOperatorsAreAllowed(bool allowsOperators, Reason expected)
    {
        await StartAsync(
            1, mesh => mesh.AddAuthorization(options => options.AllowOperators = allowsOperators).AddService<ILedger, LedgerService>());

        var ofOperator = await Cluster.Client.SendAsync(
            "ledger", "a", TypedCall.ToPayload("close", "{}"u8), new() { Context = OperatorContext.Value }, CancellationToken.None);
        var ofNobody = await Assert.ThrowsAsync<MeshException>(() => Cluster.Get<ILedger>("a").Close().AsTask());

        Assert.Equal((expected, Reason.Unauthenticated), (ofOperator.Reason, ofNobody.Reason));
    }

    [Theory]
    [InlineData("Bearer", Reason.None)]
    [InlineData("Other", Reason.Unauthenticated)]
    public async Task PolicyWithScheme_TokenUserAndOneRegisteredScheme_AssumesThatScheme(string registered, Reason expected)
    {
        await StartAsync(1, AddSafe, services => services
            .AddAuthorizationCore(options => options.AddPolicy(
                "owner", policy => policy.AddAuthenticationSchemes("Bearer").RequireAuthenticatedUser()))
            .AddAuthenticationCore(options => options.AddScheme<CookieAuthenticationHandler>(registered, displayName: null)));
        var safe = Cluster.WithContext(
            MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Name, "anna")], "AuthenticationTypes.Federation"))));

        var refusal = await Record.ExceptionAsync(() => safe.Get<ISafe>("anna").Own().AsTask());

        Assert.Equal(expected, refusal is null ? Reason.None : Assert.IsType<MeshException>(refusal).Reason);
    }

    [Fact]
    public async Task PoliciesOfTheClassAndOfTheMethodsAreEnforced()
    {
        await StartAsync(1, AddSafe, services => services.AddAuthorizationCore(options => options.AddPolicy(
            "owner", policy => policy.RequireAssertion(check => ((MeshCall)check.Resource!).Key == check.User.Identity!.Name))));
        ISafe[] callers = [Cluster.Get<ISafe>("anna"), As("anna", "clerk"), As("ben", "admin")];

        Assert.Equal(["unauthenticated", "anna", "ben"], await CallAsync(safe => safe.Look()));
        Assert.Equal(["unauthenticated", "forbidden", "ben"], await CallAsync(safe => safe.Open()));
        Assert.Equal(["unauthenticated", "anna", "forbidden"], await CallAsync(safe => safe.Own()));
        Assert.Equal(["nobody", "anna", "ben"], await CallAsync(safe => safe.Knock()));

        Task<string[]> CallAsync(Func<ISafe, ValueTask<string>> call) => Task.WhenAll(callers.Select(async safe =>
        {
            try
            {
                return await call(safe);
            }
            catch (MeshException refusal)
            {
                return refusal.Code;
            }
        }));
    }

    [Fact]
    public async Task AnUnknownPolicyFailsAtStartup()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(1, AddSafe));

        Assert.True(Mentions.Has(error.Message, "'safe'", "'owner'", "AddPolicy"), error.Message);
    }

    [Fact]
    public void AUserKeepsItsIdentityWhenItsTokenIsRenewed()
    {
        var principal = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, "anna"), new("exp", "1"), new("jti", "a"), new("mail", "m")], "test"));

        Assert.Equal([ClaimTypes.Name, "mail"], MeshUser.From(principal).ToPrincipal().Claims.Select(claim => claim.Type));
        Assert.Equal([ClaimTypes.Name, "jti"], MeshUser.From(principal, "jti").ToPrincipal().Claims.Select(claim => claim.Type));
    }

    private static void AddSafe(MeshBuilder mesh) => mesh.AddService<ISafe, SafeService>();

    private ISafe As(string name, string role) => Cluster
        .WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, role)], "test"))))
        .Get<ISafe>("anna");

    [AttributeUsage(AttributeTargets.Interface)]
    private sealed class AuthorizeContractAttribute : AuthorizeAttribute;

    private sealed class LedgerService : ILedger
    {
        public ValueTask Close() => default;
    }

    [Authorize]
    private sealed class SafeService(IMeshContext<MeshUser> user) : ISafe
    {
        public ValueTask<string> Look() => new(user.TryGetValue(out var known) ? known.ToPrincipal().Identity!.Name! : "nobody");

        public ValueTask<string> Open() => Look();

        [Authorize("owner")]
        public ValueTask<string> Own() => Look();

        public ValueTask<string> Knock() => Look();
    }
}
