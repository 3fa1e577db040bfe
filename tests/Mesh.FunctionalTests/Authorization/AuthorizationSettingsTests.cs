using Mesh.FunctionalTests.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Authorization;

/// <summary>Each test starts a node that has no authentication schemes.</summary>
public sealed class AuthorizationSettingsTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-authorization").FullName;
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

    [Theory]
    [InlineData("POST", "services/refunds/a/refund", 401)]
    [InlineData("GET", "events/salary-changed/a", 401)]
    [InlineData("GET", "events/opened/a", 200)]
    public async Task HttpRequest_WithoutAddAuthorization_MustPassTheAttributes(string method, string path, int status)
    {
        await StartAsync(mesh => mesh.AddService<IRefunds, RefundService>().AddTransientTopic<Opened>());
        using var http = new HttpClient();
        using var request = new HttpRequestMessage(new(method), $"{_app!.Urls.Single()}/mesh/v1/{path}");

        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);

        Assert.Equal(status, (int)response.StatusCode);
    }

    [Fact]
    public async Task PolicyWithScheme_TokenUserOfUnknownScheme_IsRefused()
    {
        var node = await StartAsync(mesh => mesh.AddService<IPolicies, PoliciesService>());
        var service = node.WithContext(MeshUser.From(SecuredApp.CreateUser("role=clerk"))).Get<IPolicies>("a");

        var refusal = await Assert.ThrowsAsync<MeshException>(() => service.SchemeOfPolicy().AsTask());

        Assert.Equal("unauthenticated", refusal.Code);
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

    [Fact]
    public async Task Refusal_OfASendWithoutUser_IsTheOnlyOneThatNamesTheOption()
    {
        var node = await StartAsync(mesh => mesh.Set("mesh.state.always-open", "on").AddService<IRefunds, RefundService>());
        var clerk = node.WithContext(MeshUser.From(SecuredApp.CreateUser("role=clerk")));

        var withoutUser = await Assert.ThrowsAsync<MeshException>(() => SendAsync(node));
        var withUser = await Assert.ThrowsAsync<MeshException>(() => SendAsync(clerk));
        var call = await Assert.ThrowsAsync<MeshException>(() => node.Get<IRefunds>("a").Refund().AsTask());

        Assert.Contains("CheckSendsWithoutUser = false", withoutUser.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("CheckSendsWithoutUser", withUser.Message + call.Message, StringComparison.Ordinal);

        static async Task SendAsync(IMesh mesh) => await mesh.SendAsync(messages => messages.To<IRefunds>("a").Send(refunds => refunds.Refund()));
    }

    private async Task<IMesh> StartAsync(Action<MeshBuilder> configure)
    {
        var builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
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

    public sealed record MeshOperator(string Name);

    private sealed class RefundService : IRefunds
    {
        [RequiresPermission("refund")]
        public ValueTask Refund() => default;
    }
}
