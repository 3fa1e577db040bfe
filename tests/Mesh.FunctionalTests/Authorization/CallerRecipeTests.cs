using System.Security.Claims;
using System.Security.Cryptography;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>Runs the manual's examples that identify HTTP callers, with real JWTs. All HTTP requests stay in memory.</summary>
public sealed class CallerRecipeTests : IAsyncLifetime
{
    private readonly SymmetricSecurityKey _key = new(RandomNumberGenerator.GetBytes(32));
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("mesh-recipes");
    private readonly List<WebApplication> _apps = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var app in _apps)
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }

        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Context_TokensArePassedOnByAFrontEnd_IdentifiesEachUser()
    {
        var builder = CreateBuilder();
        // recipe: docs/guides/request-context.md
        builder.Services.AddAuthentication().AddJwtBearer();   // from the package Microsoft.AspNetCore.Authentication.JwtBearer
        builder.Services.AddAuthorization();
        builder.AddMesh(mesh => mesh.AddService<IDocument, DocumentService>().AddContext<Caller>().AddFilter<DocumentFilter>());

        var app = builder.Build();
        app.MapMeshServices("/mesh").WithContext(http => new Caller(
            http.User.FindFirstValue("tenant") ?? throw MeshException.Forbidden("The token has no tenant."),
            http.User.FindFirstValue(ClaimTypes.NameIdentifier) ?? throw MeshException.Forbidden("The token has no subject.")));
        // end recipe
        await StartAsync(app);
        var frontEnd = await StartFrontEndAsync(app);

        Assert.Equal("edited", await EditAsync(CreateToken(("sub", "anna"), ("tenant", "acme"))));
        Assert.Equal("edited", await EditAsync(CreateToken(("sub", "anna"), ("tenant", "acme"))));
        Assert.Equal("RequestIdReused", await EditAsync(CreateToken(("sub", "ben"), ("tenant", "acme"))));
        Assert.Equal("Forbidden", await EditAsync(CreateToken(("sub", "ben"))));
        Assert.Equal("Forbidden", await EditAsync(CreateToken(("tenant", "acme"))));
        Assert.Equal("Forbidden", await EditAsync(CreateToken(("sub", "cleo"), ("tenant", "globex")), requestId: "2"));
        Assert.Equal("Unauthenticated", await EditAsync(token: null));

        async Task<string> EditAsync(string? token, string requestId = "1")
        {
            using var http = CreateClient(frontEnd, token);
            return await http.GetStringAsync(new Uri($"/edit?id={requestId}", UriKind.Relative));
        }
    }

    [Fact]
    public async Task Endpoints_ForUsers_ExposeOnlyWhatTheManualSays()
    {
        var builder = CreateBuilder();
        builder.Services.AddAuthorization().AddAuthentication().AddJwtBearer();
        builder.AddMesh(mesh => mesh.AddTransientTopic<OrderPlaced>().AddTransientTopic<DocumentEdited>());
        var app = builder.Build();
        // recipe: docs/guides/events.md
        app.MapMeshServices("/mesh").WithUser().WithTopics(typeof(OrderPlaced));
        // end recipe
        // recipe: docs/guides/http.md
        app.MapMeshServices("/api");   // /api/v1/services/{service}/{key}/{method} and /api/v1/events/{topic}/{key}
        // end recipe
        await StartAsync(app);
        var anna = CreateToken(("sub", "anna"));

        Assert.Equal(200, await GetStatusAsync("/mesh/v1/events/order-placed/anna", anna));
        Assert.Equal(403, await GetStatusAsync("/mesh/v1/events/document/anna", anna));
        Assert.Equal(401, await GetStatusAsync("/mesh/v1/events/order-placed/anna", token: null));
        Assert.Equal(403, await GetStatusAsync("/api/v1/events/document/anna", anna));
        Assert.Equal(401, await GetStatusAsync("/api/v1/events/document/anna", token: null));
        Assert.Equal(404, await GetStatusAsync("/api/v1/members", anna));

        async Task<int> GetStatusAsync(string path, string? token)
        {
            using var http = CreateClient(app, token);
            using var response = await http.GetAsync(new Uri(path, UriKind.Relative), HttpCompletionOption.ResponseHeadersRead);
            return (int)response.StatusCode;
        }
    }

    private static HttpClient CreateClient(WebApplication app, string? token)
    {
        var http = app.GetTestClient();
        http.DefaultRequestHeaders.Authorization = token is null ? null : new("Bearer", token);
        return http;
    }

    private async Task<WebApplication> StartFrontEndAsync(WebApplication cluster)
    {
        var builder = CreateBuilder();
        builder.Services.AddAuthentication().AddJwtBearer();
        // recipe: docs/guides/client.md
        builder.Services.AddHttpContextAccessor();
        builder.Services.AddMeshClient(client => client.UseGateways("https://a.example/mesh").UseToken(async (services, _) =>
            services.GetRequiredService<IHttpContextAccessor>().HttpContext is { } http
                ? await http.GetTokenAsync("access_token") ?? ""
                : ""));
        // end recipe
        builder.Services.PostConfigureAll<HttpClientFactoryOptions>(options => options.HttpMessageHandlerBuilderActions.Add(
            handlers => handlers.PrimaryHandler = cluster.GetTestServer().CreateHandler()));
        var app = builder.Build();
        app.MapGet("/edit", async (string id, IMesh mesh) =>
        {
            var error = await Record.ExceptionAsync(async () => await mesh.Get<IDocument>("acme/a", new() { RequestId = id }).Edit("text"));
            return error is null ? "edited" : $"{Assert.IsType<MeshException>(error).Reason}";
        });
        _apps.Add(app);
        await app.StartAsync();
        return app;
    }

    private async Task StartAsync(WebApplication app)
    {
        _apps.Add(app);
        await Task.Run(() => app.StartAsync()).WaitAsync(Patience);
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
    }

    private WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateBuilder(
        [
            $"--Mesh:Node:Port={Ports.Free()}", "--Mesh:Node:DataPort=0", $"--Petabridge:Cmd:Port={Ports.Free()}",
            $"--Mesh:State:Directory={_directory}", "--Mesh:Drain:Announce=0ms", "--Mesh:Requests:DefaultDeadline=30s",
        ]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.Services.PostConfigure<JwtBearerOptions>(
            JwtBearerDefaults.AuthenticationScheme,
            jwt => jwt.TokenValidationParameters = new() { ValidIssuer = "test", ValidAudience = "test", IssuerSigningKey = _key });
        return builder;
    }

    private string CreateToken(params (string Type, string Value)[] claims) => new JsonWebTokenHandler().CreateToken(
        new SecurityTokenDescriptor
        {
            Issuer = "test",
            Audience = "test",
            Subject = new(claims.Select(claim => new Claim(claim.Type, claim.Value))),
            SigningCredentials = new(_key, SecurityAlgorithms.HmacSha256),
        });

    [MeshTopic("order-placed")]
    [Authorize]
    public sealed record OrderPlaced(string Order);

    [MeshTopic("document")]
    public sealed record DocumentEdited(string Text);

    // recipe: docs/guides/request-context.md
    public sealed record Caller(string Tenant, string User);

    [MeshService("document")]
    public interface IDocument
    {
        ValueTask Edit(string text);
    }

    public sealed record Document
    {
        public string Text { get; init; } = "";

        public string EditedBy { get; init; } = "";
    }

    public sealed class DocumentService(IState<Document> state, IMeshContext<Caller> caller) : IDocument
    {
        public ValueTask Edit(string text)
        {
            state.Value = new() { Text = text, EditedBy = caller.Value.User };
            return default;
        }
    }

    public sealed class DocumentFilter(IMeshContext<Caller> caller) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
            !call.IsExternal || call.Key.StartsWith($"{caller.Value.Tenant}/", StringComparison.Ordinal)
                ? next(call)
                : throw MeshException.Forbidden("The document belongs to another tenant.");
    }
    // end recipe
}
