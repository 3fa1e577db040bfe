using System.Net;
using System.Text.Json;
using Mesh.Gateway.Hosting;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Tests.Gateway;

/// <summary>The gateway embedded in a user's application.</summary>
public sealed class MapMeshTests
{
    private static readonly (string, string) Browser = ("Accept", "text/html");

    [Fact]
    public async Task AllOfItIsBelowThePrefixAndNothingElseChanges()
    {
        await using var host = await EmbeddingHost.StartAsync(
            app =>
            {
                app.UseStatusCodePages("text/plain", "ours: {0}");
                app.MapMesh();
                app.MapGet("/", () => new { SomeName = 1 });
                app.MapGet("/health", () => "fine");
            },
            configure: services => services.ConfigureHttpJsonOptions(
                json => json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower));

        var members = await host.GetAsync("/mesh/v1/members");
        Assert.Equal(HttpStatusCode.OK, members.Status);
        Assert.Contains("\"clusterId\"", members.Body, StringComparison.Ordinal);
        Assert.Equal((HttpStatusCode.NotFound, "ours: 404"), await host.GetAsync("/v1/members"));
        Assert.Equal((HttpStatusCode.OK, "{\"some_name\":1}"), await host.GetAsync("/"));
        Assert.Equal((HttpStatusCode.OK, "fine"), await host.GetAsync("/health"));

        var (status, problem) = await host.GetAsync("/mesh/nothing");
        Assert.Equal(HttpStatusCode.NotFound, status);
        Assert.Contains("No route matches GET /mesh/nothing.", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ServicesOfAnApplicationWithoutAuthenticationSayWhatIsMissing()
    {
        await using var host = await EmbeddingHost.StartAsync(app => app.MapMeshServices("/api"));

        var (status, problem) = await host.GetAsync("/api/v1/services/cart/anna/count");

        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.Contains("AllowAnonymous", problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task MapMesh_UnderAPathBaseAndGroup_ServesItsRoutes()
    {
        await using var host = await EmbeddingHost.StartAsync(app =>
        {
            app.UsePathBase("/shop");
            app.UseRouting();
            app.MapGroup("/ops").MapMesh("cluster/");
        });

        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/shop/ops/cluster/v1/members")).Status);
        using var document = JsonDocument.Parse((await host.GetAsync("/shop/ops/cluster/openapi/v1.json")).Body);
        Assert.EndsWith(
            "/shop/ops/cluster", document.RootElement.GetProperty("servers")[0].GetProperty("url").GetString()!.TrimEnd('/'), StringComparison.Ordinal);
        using var root = JsonDocument.Parse((await host.GetAsync("/shop/ops/cluster")).Body);
        Assert.Equal("/shop/ops/cluster/health/ready", root.RootElement.GetProperty("ready").GetString());
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    [InlineData("/{tenant}")]
    public async Task ThePrefixIsAPathOfItsOwn(string prefix)
    {
        await using var host = await EmbeddingHost.StartAsync(app => Assert.Throws<ArgumentException>(() => app.MapMesh(prefix)));
    }

    [Fact]
    public async Task AFaultOfItsSettingsIsToldWhereItIsMapped()
    {
        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(() => EmbeddingHost.StartAsync(app => app.MapMesh(), "mesh.gateway.limits.burst = 0"));

        Mentions.All(Assert.Single(fault.Faults), "mesh.gateway.limits.burst is 0", "1 to 1000000");
    }

    [Theory]
    [InlineData("mesh.upstreams.orders.policy = best", "mesh.upstreams.orders.policy is best")]
    [InlineData("mesh.http.max-probes = 0", "mesh.http.max-probes is 0")]
    public async Task MapMesh_InvalidSettingOfUpstreams_Throws(string hocon, string expected)
    {
        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => EmbeddingHost.StartAsync(app => app.MapMesh(), hocon));

        Mentions.All(Assert.Single(exception.Faults), expected);
    }

    [Fact]
    public async Task MapMesh_StoreOfUpstreamsIsAFile_Throws()
    {
        using var file = new TemporaryFile("");

        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => EmbeddingHost.StartAsync(app => app.MapMesh(), $"mesh.http.store = \"{file.Path.EscapeForHocon()}\""));

        Mentions.All(Assert.Single(exception.Faults), "mesh.http.store is", "must be a directory");
    }

    [Fact]
    public async Task TokensHoldForTheGatewayAlone()
    {
        await using var host = await EmbeddingHost.StartAsync(
            app =>
            {
                app.MapMesh();
                app.MapGet("/", () => "open");
            },
            DashboardGateway.Tokens);

        Assert.Equal(HttpStatusCode.Unauthorized, (await host.GetAsync("/mesh/v1/members")).Status);
        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/mesh/v1/members", ("Authorization", $"Bearer {DashboardGateway.Reader}"))).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await host.GetAsync("/mesh/v1/members", ("Authorization", $"Bearer {DashboardGateway.Invoker}"))).Status);
        Assert.Equal((HttpStatusCode.OK, "open"), await host.GetAsync("/"));
    }

    [Fact]
    public async Task TheApplicationsOwnPoliciesComeFirst()
    {
        await using var host = await EmbeddingHost.StartAsync(
            app =>
            {
                app.UseAuthentication();
                app.UseAuthorization();
                app.MapMesh().RequireAuthorization();
                app.MapPost("/enter", context => context.SignInAsync(new(new System.Security.Claims.ClaimsIdentity("test"))));
            },
            configure: services =>
            {
                services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme).AddCookie(cookies =>
                    cookies.Events.OnRedirectToLogin = context =>
                    {
                        context.Response.StatusCode = StatusCodes.Status418ImATeapot;
                        return Task.CompletedTask;
                    });
                services.AddAuthorization();
            });

        Assert.Equal((HttpStatusCode)StatusCodes.Status418ImATeapot, (await host.GetAsync("/mesh/v1/members")).Status);
        using var entered = await host.Http.PostAsync("/enter", null);
        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/mesh/v1/members")).Status);
    }

    [Fact]
    public async Task WithoutTokensOnlyCallersOfThisMachineAreServed()
    {
        await using var host = await EmbeddingHost.StartAsync(app => app.MapMesh());

        Assert.Contains("foreign-host", (await host.GetAsync("/mesh/v1/members", ("Host", "shop.example"))).Body, StringComparison.Ordinal);
        Assert.Contains("proxied", (await host.GetAsync("/mesh/v1/members", ("X-Forwarded-For", "10.0.0.1"))).Body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("http://localhost:5000", null)]
    [InlineData("http://[::1]:5000", null)]
    [InlineData("http://127.0.0.1:5000;https://localhost:5001", null)]
    [InlineData("", null)]
    [InlineData("http://127.0.0.1:5000;http://10.0.0.1:5001", "http://10.0.0.1:5001/")]
    [InlineData("http://*:80", "http://0.0.0.0/")]
    [InlineData("http://+:8080", "http://0.0.0.0:8080/")]
    [InlineData("http://[::]:8080", "http://[::]:8080/")]
    [InlineData("https://shop.example", "https://shop.example/")]
    public void AnAddressThatIsNoLoopbackIsReachable(string addresses, string? reachable) => Assert.Equal(
        reachable, EmbeddedAccess.FirstReachable(addresses.Split(';', StringSplitOptions.RemoveEmptyEntries))?.ToString());

    [Fact]
    public async Task TheDashboardWorksBelowThePrefix()
    {
        await using var host = await EmbeddingHost.StartAsync(app => app.MapMesh("/ops/mesh"), DashboardGateway.Tokens);

        using var moved = await SendAsync(host, "/ops/mesh?service=echo");
        Assert.Equal("/ops/mesh/?service=echo", moved.Headers.Location!.ToString());
        using var sent = await SendAsync(host, "/ops/mesh/?service=echo");
        Assert.EndsWith("/ops/mesh/sign-in?to=%2Fops%2Fmesh%2F%3Fservice%3Decho", sent.Headers.Location!.ToString(), StringComparison.Ordinal);

        var form = (await host.GetAsync("/ops/mesh/sign-in", Browser)).Body;
        Assert.Contains("<base href=\"/ops/mesh/\"", form, StringComparison.Ordinal);
        using var fields = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["__RequestVerificationToken"] = DashboardGateway.TokenIn(form),
            ["token"] = DashboardGateway.Reader,
            ["to"] = "/ops/mesh/?service=echo",
        });
        using var entered = await host.Http.PostAsync("/ops/mesh/sign-in", fields);
        Assert.Equal("/ops/mesh/?service=echo", entered.Headers.Location!.ToString());

        var page = (await host.GetAsync("/ops/mesh/?service=echo", Browser)).Body;
        Assert.Contains("All 3 nodes are healthy.", page, StringComparison.Ordinal);
        Assert.DoesNotMatch("(href|src|action)=\"/(?!ops/mesh/)", page);
        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/ops/mesh/dashboard/dashboard.js")).Status);
    }

    private static async Task<HttpResponseMessage> SendAsync(EmbeddingHost host, string path)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.Accept.ParseAdd(Browser.Item2);
        return await host.Http.SendAsync(request);
    }
}
