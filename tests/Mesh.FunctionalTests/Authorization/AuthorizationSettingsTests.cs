using Mesh.FunctionalTests.Hosting;
using Mesh.Telemetry;
using Mesh.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>Each test starts a node that has no authentication schemes.</summary>
public sealed class AuthorizationSettingsTests : IAsyncLifetime, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-authorization").FullName;
    private readonly LogBuffer _log = new(1_000, TimeProvider.System);
    private WebApplication? _app;

    [MeshService("refunds")]
    public interface IRefunds
    {
        ValueTask Refund();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_app is not null)
        {
            await _app.StopAsync();
            await _app.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task Startup_WithoutAddAuthorization_WarnsAboutEachIgnoredAttribute()
    {
        await StartAsync(mesh => mesh.AddService<IRefunds, RefundService>().AddWorkflow<IPayout, PayoutWorkflow>());

        Assert.Collection(
            FindWarnings("An attribute of"),
            warning => Assert.Contains("PayoutWorkflow.RunAsync", warning, StringComparison.Ordinal),
            warning => Assert.Contains("RefundService.Refund", warning, StringComparison.Ordinal));
        var topic = Assert.Single(FindWarnings("[Authorize] on the event type"));
        Assert.True(Mentions.Has(topic, "'salary-changed'", "/mesh", "mesh.AddAuthorization"), topic);
    }

    [Fact]
    public async Task PolicyWithScheme_TokenUserOfUnknownScheme_IsRefused()
    {
        var node = await StartAsync(mesh => mesh
            .AddAuthorization()
            .AddService<IPolicies, PoliciesService>());
        var service = node.WithContext(MeshUser.From(SecuredApp.CreateUser("role=clerk"))).Get<IPolicies>("a");

        var refusal = await Assert.ThrowsAsync<MeshException>(() => service.SchemeOfPolicy().AsTask());

        Assert.Equal("unauthenticated", refusal.Code);
        Assert.Empty(FindWarnings("[Authorize]"));
    }

    [Fact]
    public async Task AllowOperators_ContextTypeWithTheNameOfTheMark_IsNoOperator()
    {
        var node = await StartAsync(mesh => mesh
            .AddAuthorization(options => options.AllowOperators = true)
            .AddContext<MeshOperator>()
            .AddService<IRefunds, RefundService>());

        var refusal = await Assert.ThrowsAsync<MeshException>(
            () => node.WithContext(new MeshOperator("anna")).Get<IRefunds>("a").Refund().AsTask());

        Assert.Equal("unauthenticated", refusal.Code);
    }

    private async Task<IMesh> StartAsync(Action<MeshBuilder> configure)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders().AddProvider(_log).SetMinimumLevel(LogLevel.Warning);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddAuthorizationBuilder()
            .AddPolicy("staff", policy => policy.AddAuthenticationSchemes("Staff").RequireAuthenticatedUser())
            .AddPolicy("any-admin", policy => policy.AddAuthenticationSchemes("Staff", "Customers").RequireRole("admin"));
        builder.AddMesh(mesh => configure(mesh.ForTest().Set("mesh.state.directory", _directory)));
        var app = _app = builder.Build();
        app.MapMeshServices("/mesh").AllowAnonymous().WithTopics(typeof(Opened), typeof(SalaryChanged));
        await Task.Run(() => app.StartAsync()).WaitAsync(Patience);
        await app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
        return app.Services.GetRequiredService<IMesh>();
    }

    private string[] FindWarnings(string text) =>
    [
        .. _log.Last(1_000, LogFilter.None).Select(line => line.Message)
            .Where(message => message.Contains(text, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal),
    ];

    public sealed record MeshOperator(string Name);

    private sealed class RefundService : IRefunds
    {
        [RequiresPermission("refund")]
        public ValueTask Refund() => default;
    }
}
