using System.Net;
using Akka.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Support;

/// <summary>An application with a real node, a SQLite store and a gateway under <c>/mesh</c>.</summary>
internal sealed class StoredStateHost : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mesh-state-pages").FullName;
    private readonly int[] _ports = Ports.Free(2);
    private readonly List<HttpClient> _browsers = [];
    private readonly WebApplication _app;

    private StoredStateHost(string hocon, Action<IServiceCollection>? configure, Action<MeshBuilder>? addServices)
    {
        var defaults = ConfigurationFactory.ParseString($$"""
            mesh {
              node { name = node1, port = {{_ports[0]}}, data-port = 0 }
              formation.alone = on
              state { store = sqlite, directory = "{{_folder.EscapeForHocon()}}" }
              audit.file = "{{AuditFile.EscapeForHocon()}}"
            }
            petabridge.cmd.port = {{_ports[1]}}
            {{Limits}}
            {{hocon}}
            """);
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = "Development" });
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMesh(defaults, addServices ?? (mesh => mesh.AddService<ISampleOrders, SampleOrders>()));
        configure?.Invoke(builder.Services);
        _app = builder.Build();
        _app.MapMesh();
    }

    /// <summary>The root of the dashboard.</summary>
    public Uri Address => new($"{_app.Urls.Single()}/mesh/");

    public IServiceProvider Services => _app.Services;

    public string AuditFile => Path.Combine(_folder, "audit.jsonl");

    public static async Task<StoredStateHost> StartAsync(
        string hocon = "", Action<IServiceCollection>? configure = null, Action<MeshBuilder>? addServices = null)
    {
        var host = new StoredStateHost(hocon, configure, addServices);
        await Task.Run(() => host._app.StartAsync()).WaitAsync(Patience);
        await host._app.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
        return host;
    }

    /// <summary>Stores items such as <see cref="SampleOrders.Items"/>.</summary>
    public async Task ImportAsync(IEnumerable<object> items)
    {
        using var file = new TemporaryFile(SampleOrders.ToExport(items));
        await GetPbmOutputAsync("state", "import", file.Path);
    }

    /// <summary>Runs a <c>pbm</c> command as an operator.</summary>
    public async Task<ClientRun> RunPbmAsync(params string[] words)
    {
        using var token = new TemporaryFile(DashboardGateway.Operator);
        return await ClientRun.Of(["--token-file", token.Path, $"127.0.0.1:{_ports[1]}", .. words]);
    }

    /// <summary>Returns the output of a <c>pbm</c> command that must succeed.</summary>
    public async Task<string> GetPbmOutputAsync(params string[] words)
    {
        var run = await RunPbmAsync(words);
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Output;
    }

    /// <summary>Returns a client that keeps cookies and follows no redirects. The host disposes it.</summary>
    public HttpClient CreateBrowser()
    {
        var handler = new SocketsHttpHandler { AllowAutoRedirect = false, CookieContainer = new CookieContainer() };
        var browser = new HttpClient(handler) { BaseAddress = Address, DefaultRequestHeaders = { { "Accept", "text/html" } } };
        _browsers.Add(browser);
        return browser;
    }

    public async ValueTask DisposeAsync()
    {
        _browsers.ForEach(browser => browser.Dispose());
        await Task.Run(() => _app.StopAsync());
        await _app.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
