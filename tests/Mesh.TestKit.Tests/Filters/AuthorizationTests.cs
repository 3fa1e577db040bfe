using System.Security.Claims;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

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

    private static void AddSafe(MeshBuilder mesh) => mesh.AddAuthorization().AddService<ISafe, SafeService>();

    private ISafe As(string name, string role) => Cluster
        .WithContext(MeshUser.From(new(new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, role)], "test"))))
        .Get<ISafe>("anna");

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
