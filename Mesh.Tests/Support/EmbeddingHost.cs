using System.Net;
using Akka.Configuration;
using Mesh.Administration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Support;

/// <summary>Somebody's own application with a gateway in it, on a real server with a free loopback port. The node is a sample.</summary>
internal sealed class EmbeddingHost : IAsyncDisposable
{
    private readonly WebApplication _app;

    private EmbeddingHost(WebApplication app) => _app = app;

    public HttpClient Http { get; private init; } = null!;

    public static async Task<EmbeddingHost> StartAsync(
        Action<WebApplication> map, string hocon = "", Action<IServiceCollection>? configure = null, string environment = "Development")
    {
        var source = new SampleSnapshotSource(SampleSnapshots.Of(3));
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMetrics();
        builder.Services.AddSingleton(TimeProvider.System);
        builder.Services.AddSingleton(new Deployment(ConfigurationFactory.ParseString($"mesh.node.name = node1\n{hocon}")));
        builder.Services.AddSingleton(TestOptions.Of(hocon));
        builder.Services.AddSingleton(new TokenStore(TestOptions.Of(hocon).Tokens));
        builder.Services.AddSingleton<NodeModules>();
        builder.Services.AddSingleton(new TypedServiceSet([]));
        builder.Services.AddSingleton<IClusterSnapshotSource>(source);
        builder.Services.AddSingleton<IMeshState>(new SampleState(() => source.Latest));
        builder.Services.AddSingleton<INodeQueryClient>(new RecordingQueryClient());
        builder.Services.AddSingleton(provider => new Audit("node1", string.Empty, provider.GetRequiredService<ILoggerFactory>(), TimeProvider.System));
        configure?.Invoke(builder.Services);
        var app = builder.Build();
        map(app);
        await app.StartAsync();
        return new(app)
        {
            Http = new(new SocketsHttpHandler { AllowAutoRedirect = false, CookieContainer = new CookieContainer() }) { BaseAddress = new(app.Urls.Single()) },
        };
    }

    public async Task<(HttpStatusCode Status, string Body)> GetAsync(string path, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using var response = await Http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }
}
