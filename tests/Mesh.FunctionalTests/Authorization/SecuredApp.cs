using System.Collections.Concurrent;
using System.Security.Claims;
using System.Text.Encodings.Web;
using Mesh.FunctionalTests.Hosting;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>An application with a node, two authentication schemes, a fallback policy, a filter and <c>[Authorize]</c>.</summary>
public sealed class SecuredApp : IAsyncLifetime, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-authorization").FullName;
    private readonly int _pbmPort = Ports.Free();
    private readonly HttpClient _http = new();
    private WebApplication _app = null!;

    internal IServiceProvider Services => _app.Services;

    internal ConcurrentDictionary<string, Probe> Probes { get; } = new();

    /// <summary>Creates a user from claims such as <c>role=admin scope=orders</c>.</summary>
    internal static ClaimsPrincipal CreateUser(string claims, string authenticationType = "AuthenticationTypes.Federation") =>
        new(new ClaimsIdentity(
            claims.Split(' ').Select(claim => claim.Split('=')).Select(parts => new Claim(parts[0], parts[1])),
            authenticationType,
            "name",
            "role"));

    public async Task InitializeAsync()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton(Probes);
        builder.Services.AddAuthentication("Customers")
            .AddScheme<AuthenticationSchemeOptions, HeaderHandler>("Customers", configureOptions: null)
            .AddScheme<AuthenticationSchemeOptions, HeaderHandler>("Staff", configureOptions: null);
        builder.Services.AddAuthorizationBuilder()
            .AddFallbackPolicy("fallback", policy => policy.RequireClaim("scope", "orders"))
            .AddPolicy("staff", policy => policy.AddAuthenticationSchemes("Staff").RequireAuthenticatedUser())
            .AddPolicy("any-admin", policy => policy.AddAuthenticationSchemes("Staff", "Customers").RequireRole("admin"));
        builder.AddMesh(mesh => mesh
            .ForTest()
            .Set("petabridge.cmd.port", $"{_pbmPort}")
            .Set("mesh.state.directory", _directory)
            .AddAuthorization(options => options.AllowOperators = true)
            .AddFilter<ProbeFilter>()
            .AddTransientTopic<Typing>()
            .AddService<IPolicies, PoliciesService>()
            .AddService<IVault, VaultService>()
            .AddService<IErrand, ErrandService>()
            .AddWorkflow<IJob, JobWorkflow>()
            .AddWorkflow<ICounter, CounterWorkflow>()
            .AddWorkflow<IPayout, PayoutWorkflow>()
            .AddWorkflow<IRunner, RunnerWorkflow>());
        _app = builder.Build();
        _app.UseMeshProblemDetails();
        _app.MapPost("/send", (IMesh mesh) => mesh.SendAsync(messages => messages.To<IVault>("sent").Send(vault => vault.Write())))
            .AllowAnonymous().WithUser();
        _app.MapMeshServices("/default").WithUser();
        _app.MapMeshServices("/open").AllowAnonymous().WithUser().WithTopics(typeof(SalaryChanged), typeof(Typing));
        _app.MapMeshServices("/listed").AllowAnonymous().WithUser().WithTopics(typeof(Opened)).WithTopics(typeof(SalaryChanged));
        foreach (var method in typeof(IPolicies).GetMethods())
        {
            _app.MapPost($"/own/{method.Name}", () => Results.NoContent()).WithMetadata(method.GetCustomAttributes(inherit: false));
        }

        await Task.Run(() => _app.StartAsync()).WaitAsync(Patience);
        _http.BaseAddress = new(_app.Urls.Single());
        await Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
    }

    public async Task DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Sends a request such as <c>GET /path</c> with the claims for each scheme, and returns the status.</summary>
    internal async Task<int> SendAsync(string line, string? customer, string? staff = null, string body = "{}")
    {
        using var request = new HttpRequestMessage(new(line.Split(' ')[0]), line.Split(' ')[1]);
        request.Content = request.Method == HttpMethod.Post ? new StringContent(body) : null;
        foreach (var (scheme, claims) in new[] { ("Customers", customer), ("Staff", staff) }.Where(header => header.Item2 is not null))
        {
            request.Headers.Add(scheme, claims);
        }

        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return (int)response.StatusCode;
    }

    internal Task<ClientRun> RunPbmAsync(string command) => ClientRun.Of($"127.0.0.1:{_pbmPort} {command}");

    /// <summary>Reads the claims from the header with the scheme's name. As with JWTs, the identity does not name its scheme.</summary>
    private sealed class HeaderHandler(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(Request.Headers[Scheme.Name] switch
        {
            ["outage"] => throw new InvalidOperationException("The identity provider does not answer."),
            [{ } claims] => AuthenticateResult.Success(new(CreateUser(claims), Scheme.Name)),
            _ => AuthenticateResult.NoResult(),
        });
    }
}

[CollectionDefinition(nameof(SecuredApp))]
public sealed class SecuredAppUsers : ICollectionFixture<SecuredApp>;
