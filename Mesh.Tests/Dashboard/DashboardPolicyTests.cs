using System.Net;
using System.Security.Claims;
using Mesh.Administration;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Dashboard;

/// <summary>An application grants the dashboard's roles through its authorization policies.</summary>
public sealed class DashboardPolicyTests : IDisposable
{
    private const string DrainUrl = "/mesh/drain?node=node2";
    private const string Negotiate = "/mesh/_blazor/negotiate?negotiateVersion=1";

    private readonly LogBuffer _log = new(1_000, TimeProvider.System);
    private readonly RecordingQueryClient _nodes = new();
    private readonly DashboardActions _actions = new(); // all hosts are the node "node1"
    private readonly EphemeralDataProtectionProvider _keyRing = new();

    private IEnumerable<string> LogMessages => _log.Last(1_000, LogFilter.None).Select(line => line.Message);

    public void Dispose() => _log.Dispose();

    [Theory]
    [InlineData("Production", "")]
    [InlineData("Production", "mesh.gateway.anonymous = on")]
    [InlineData("Development", "")]
    public async Task Page_AnonymousUser_RedirectsToTheApplicationsLogin(string environment, string hocon)
    {
        await using var host = await StartAsync(hocon: hocon, environment: environment);

        Assert.Equal("/Account/Login?ReturnUrl=%2Fmesh%2F%3Fkey%3Dk", await GetRedirectAsync(host, "/mesh/?key=k"));
        Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync(host, Negotiate));
    }

    [Fact]
    public async Task Page_PolicyThatAdmitsEverybody_StillRequiresALogin()
    {
        await using var host = await StartAsync(operatorPolicy: "everybody");

        Assert.Equal("/Account/Login?ReturnUrl=%2Fmesh%2F", await GetRedirectAsync(host));
    }

    [Theory]
    [InlineData("users", "name=anna")]
    [InlineData("users", "name=anna&role=admin")]
    [InlineData("staff", "name=anna&role=support")]
    public async Task Page_UserWithoutTheRoleInThePolicysScheme_IsRefusedAndAudited(string scheme, string claims)
    {
        await using var host = await StartAsync();
        await LogInAsync(host, scheme, claims);

        Assert.Equal("/Account/AccessDenied?ReturnUrl=%2Fmesh%2F", await GetRedirectAsync(host));
        Assert.Equal(HttpStatusCode.Forbidden, await PostAsync(host, Negotiate));
        Mentions.Any(LogMessages, "anna", "refused");
    }

    [Fact]
    public async Task Page_OnlyAnOperatorPolicy_ChallengesThePolicysScheme()
    {
        await using var host = await StartAsync(viewerPolicy: null);
        await LogInAsync(host, "users", "name=anna&role=support");

        Assert.Equal("/staff?ReturnUrl=%2Fmesh%2F", await GetRedirectAsync(host));
    }

    [Fact]
    public async Task Page_WithoutPolicies_RequiresAToken()
    {
        await using var host = await StartAsync(viewerPolicy: null, operatorPolicy: null);
        await LogInAsync(host, "users", "name=anna&role=support&role=admin");

        Assert.Equal("/mesh/sign-in?to=%2Fmesh%2F", await GetRedirectAsync(host));
    }

    [Fact]
    public async Task Page_Viewer_IsLiveAndReadOnly()
    {
        await using var host = await StartAsync();
        await LogInAsync(host, "users", "name=anna&role=support");

        var html = await host.Http.GetStringAsync("/mesh/");

        Mentions.All(html, "<span class=\"who\">anna</span>", "All 3 nodes are healthy.");
        Assert.DoesNotMatch("drain\\?|action=\"sign-out\"", html);
        Assert.Contains("ask your administrator", html, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, await PostAsync(host, Negotiate));
        Assert.Equal(HttpStatusCode.Forbidden, (await host.GetAsync("/mesh/state?service=echo")).Status);
    }

    [Theory]
    [InlineData("Production", "name=anna&sub=u17", "anna")]
    [InlineData("Production", "sub=u17", "u17")]
    [InlineData("Development", "name=anna", "anna")]
    public async Task Drain_Operator_IsAuditedUnderTheUsersName(string environment, string claims, string name)
    {
        await using var host = await StartAsync(environment: environment);
        await LogInAsync(host, "staff", $"{claims}&role=admin");
        using var page = await host.Http.GetAsync(DrainUrl);

        Assert.Equal("same-origin", Assert.Single(page.Headers.GetValues("Referrer-Policy")));
        Assert.Equal(HttpStatusCode.SeeOther, await DrainAsync(host, await page.Content.ReadAsStringAsync()));
        Assert.Single(_nodes.Questions);
        Mentions.Any(LogMessages, name, "mesh drain node2");
    }

    [Fact]
    public async Task Drain_WithoutTheUsersAntiforgeryTokenOrRole_IsRefused()
    {
        await using var host = await StartAsync();
        await LogInAsync(host, "staff", "name=anna&sub=1&role=admin");
        var html = await host.Http.GetStringAsync(DrainUrl);
        Assert.Equal(HttpStatusCode.BadRequest, await DrainAsync(host, ""));

        await LogInAsync(host, "staff", "name=anna&sub=2&role=admin");
        Assert.Equal(HttpStatusCode.BadRequest, await DrainAsync(host, html));

        await LogInAsync(host, "staff", "name=anna&sub=1");
        Assert.Equal(HttpStatusCode.Forbidden, await DrainAsync(host, html));
        Assert.Empty(_nodes.Questions);
    }

    [Fact]
    public async Task Form_AfterTheApplicationsSessionHasEnded_LeadsBackToItsPage()
    {
        await using var host = await StartAsync();

        var page = await HtmlPage.PostAsync(host.Http, "/mesh/drain", [("from", DrainUrl)]);

        Assert.Equal((HttpStatusCode.Unauthorized, DrainUrl), (page.Status, page.FindLink("Open the page again")));
        Assert.DoesNotContain("node1", page.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Form_FromAReplicaWithTheSameKeyRing_IsAccepted()
    {
        await using var first = await StartAsync();
        await using var second = await StartAsync(hocon: "mesh.node.port = 4999");
        using var browser = new HttpClient(new HttpClientHandler { AllowAutoRedirect = false, UseProxy = false });
        browser.DefaultRequestHeaders.Add("Accept", "text/html");

        await SendAsync(first, "/enter/staff?name=anna&role=admin");
        var html = await browser.GetStringAsync(new Uri(first.Http.BaseAddress!, DrainUrl));
        Assert.Equal(HttpStatusCode.SeeOther, await SendAsync(second, "/mesh/drain", GetHiddenFields(html)));
        Assert.Single(_nodes.Questions);

        async Task<HttpStatusCode> SendAsync(EmbeddingHost host, string path, params (string Name, string Value)[] fields)
        {
            using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
            using var response = await browser.PostAsync(new Uri(host.Http.BaseAddress!, path), form);
            return response.StatusCode;
        }
    }

    [Fact]
    public async Task Page_UserWithoutNameOrIdentifier_IsRefusedWithTheRemedy()
    {
        await using var host = await StartAsync();
        await LogInAsync(host, "staff", "role=admin");

        var (status, body) = await host.GetAsync("/mesh/");

        Assert.Equal(HttpStatusCode.Forbidden, status);
        Mentions.All(body, "NameIdentifier", "sub");
    }

    [Fact]
    public async Task Api_OperatorOfTheDashboard_RequiresAToken()
    {
        await using var host = await StartAsync(operatorPolicy: "everybody");
        await LogInAsync(host, "users", "name=anna");

        Assert.Equal(HttpStatusCode.OK, (await host.GetAsync("/mesh/")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await host.GetAsync("/mesh/v1/members")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await host.GetAsync("/mesh/metrics")).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SignIn_TokenBesidePolicies_GrantsTheTokensRole(bool isViewer)
    {
        await using var host = await StartAsync(hocon: DashboardGateway.Tokens);
        if (isViewer)
        {
            await LogInAsync(host, "users", "name=anna&role=support");
        }

        var form = await host.Http.GetStringAsync("/mesh/sign-in");
        await PostAsync(host, "/mesh/sign-in", GetAntiforgeryField(form), ("token", DashboardGateway.Operator));

        Assert.Equal(HttpStatusCode.SeeOther, await DrainAsync(host, await host.Http.GetStringAsync(DrainUrl)));
        Mentions.Any(LogMessages, "ops", "mesh drain node2");
    }

    [Fact]
    public async Task WithDashboardPolicies_Mistakes_ThrowBeforeTheStart()
    {
        await using var host = await EmbeddingHost.StartAsync(
            app =>
            {
                var mesh = app.MapMesh();
                var error = Assert.Throws<InvalidOperationException>(() => mesh.WithDashboardPolicies("readers", "owners"));
                Mentions.All(error.Message, "readers", "owners", "AddPolicy");
                Assert.Throws<ArgumentException>(() => mesh.WithDashboardPolicies());
                Assert.Throws<ArgumentException>(() => app.MapGroup("/ops").WithDashboardPolicies("support"));
                mesh.WithDashboardPolicies("support");
                Assert.Throws<InvalidOperationException>(() => mesh.WithDashboardPolicies(operatorPolicy: "admins"));
            },
            configure: AddServices);
    }

    private static async Task LogInAsync(EmbeddingHost host, string scheme, string claims) =>
        Assert.Equal(HttpStatusCode.OK, await PostAsync(host, $"/enter/{scheme}?{claims}"));

    private static Task IssueCookieAsync(HttpContext context)
    {
        var scheme = (string?)context.Request.RouteValues["scheme"];
        var claims = context.Request.Query.SelectMany(pair => pair.Value.Select(value => new Claim(pair.Key, value!)));
        return context.SignInAsync(scheme, new ClaimsPrincipal(new ClaimsIdentity(claims, scheme, "name", "role")));
    }

    private static async Task<string?> GetRedirectAsync(EmbeddingHost host, string path = "/mesh/")
    {
        using var response = await host.Http.GetAsync(path);
        Assert.Equal(HttpStatusCode.Redirect, response.StatusCode);
        return response.Headers.Location?.PathAndQuery;
    }

    private static (string Name, string Value) GetAntiforgeryField(string html) => ("__RequestVerificationToken", DashboardGateway.TokenIn(html));

    private static (string Name, string Value)[] GetHiddenFields(string html) =>
    [
        .. new HtmlPage(HttpStatusCode.OK, html, IsNoStore: true).Select("main input[type=hidden]")
            .Select(field => (field.GetAttribute("name")!, field.GetAttribute("value")!)),
    ];

    private static Task<HttpStatusCode> DrainAsync(EmbeddingHost host, string html) => PostAsync(host, "/mesh/drain", GetHiddenFields(html));

    private static async Task<HttpStatusCode> PostAsync(EmbeddingHost host, string path, params (string Name, string Value)[] fields)
    {
        using var form = new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value)));
        using var response = await host.Http.PostAsync(path, form);
        return response.StatusCode;
    }

    private async Task<EmbeddingHost> StartAsync(
        string? viewerPolicy = "support", string? operatorPolicy = "admins", string hocon = "", string environment = "Production")
    {
        var host = await EmbeddingHost.StartAsync(
            app =>
            {
                app.MapPost("/enter/{scheme}", IssueCookieAsync);
                var mesh = app.MapMesh();
                if (viewerPolicy is not null || operatorPolicy is not null)
                {
                    mesh.WithDashboardPolicies(viewerPolicy, operatorPolicy);
                }
            },
            hocon,
            AddServices,
            environment);
        host.Http.DefaultRequestHeaders.Add("Accept", "text/html");
        return host;
    }

    private void AddServices(IServiceCollection services)
    {
        services.AddSingleton<ILoggerProvider>(_log);
        services.AddSingleton<INodeQueryClient>(_nodes);
        services.AddSingleton(_actions);
        services.AddSingleton<IDataProtectionProvider>(_keyRing);
        services.AddAuthentication("users").AddCookie("users").AddCookie("staff", cookies => cookies.LoginPath = "/staff");
        services.AddAuthorizationBuilder()
            .AddPolicy("support", policy => policy.RequireRole("support"))
            .AddPolicy("admins", policy => policy.AddAuthenticationSchemes("staff").RequireRole("admin"))
            .AddPolicy("everybody", policy => policy.RequireAssertion(_ => true));
    }
}
