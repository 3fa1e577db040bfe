using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.Filters;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Registrations;

/// <summary>Authorization attributes that would have no effect, and similar ones that have an effect.</summary>
public sealed class IgnoredAuthorizationTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _test = new(output);

    [MeshService("catalog")]
    public interface ICatalog
    {
        [AllowAnonymous]
        ValueTask Browse();

        [Authorize(Roles = "admin")]
        ValueTask Delete();
    }

    [MeshService("page")]
    public interface IPage
    {
        ValueTask Show();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Startup_AllowAnonymousOverridesAMoreSpecificAuthorize_FailsAndNamesTheMethods() => Mentions.All(
        await _test.FailToStartAsync(mesh => mesh.AddService<ICatalog, AnonymousCatalog>().AddService<IPage, ClosedAnonymousPage>()),
        "overrides [Authorize] for browse, delete.", "overrides [Authorize] for show.", "only on the methods");

    [Fact]
    public async Task Startup_AuthorizationFilterOfMvc_FailsAndNamesTheAttribute() => Mentions.All(
        await _test.FailToStartAsync(mesh => mesh.AddService<IPage, FilteredPage>()),
        "TypeFilterAttribute on", "ServiceFilterAttribute on", "AdminOnlyAttribute on", "authorization filter of MVC", "IMeshFilter");

    [Fact]
    public async Task Startup_AllowAnonymousIsTheMostSpecificRule_OpensOnlyItsMethods()
    {
        await _test.StartAsync(mesh => mesh.AddService<ICatalog, ClosedCatalog>().AddService<IPage, AnonymousPage>());

        await _test.Cluster.Get<ICatalog>("a").Browse();
        await _test.Cluster.Get<IPage>("a").Show();
        var refusal = await Assert.ThrowsAsync<MeshException>(() => _test.Cluster.Get<ICatalog>("a").Delete().AsTask());
        Assert.Equal(Reason.Unauthenticated, refusal.Reason);
    }

    [AllowAnonymous]
    internal sealed class AnonymousCatalog : ICatalog
    {
        [Authorize]
        public ValueTask Browse() => default;

        public ValueTask Delete() => default;
    }

    [Authorize]
    internal sealed class ClosedCatalog : ICatalog
    {
        public ValueTask Browse() => default;

        public ValueTask Delete() => default;
    }

    [Authorize]
    internal class ClosedPage : IPage
    {
        [Produces("application/json")] // a filter of MVC that does not authorize
        public ValueTask Show() => default;
    }

    [AllowAnonymous]
    internal class AnonymousPage : ClosedPage;

    [Authorize(Roles = "admin")]
    internal sealed class ClosedAnonymousPage : AnonymousPage;

    [TypeFilter(typeof(AdminOnlyAttribute))]
    [ServiceFilter(typeof(IAsyncAuthorizationFilter))]
    internal sealed class FilteredPage : IPage
    {
        [AdminOnly]
        public ValueTask Show() => default;
    }

    [AttributeUsage(AttributeTargets.Method)]
    internal sealed class AdminOnlyAttribute : AuthorizeAttribute, IAuthorizationFilter
    {
        public void OnAuthorization(AuthorizationFilterContext context) => context.Result = new ForbidResult();
    }
}
