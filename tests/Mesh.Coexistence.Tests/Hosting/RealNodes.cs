using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Faults.Networks;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Coexistence.Tests.Hosting;

/// <summary>Nodes with real sockets and clocks, in the test's process. The first node is the only seed.</summary>
internal sealed class RealNodes : IAsyncDisposable, ILoggerProvider, ILogger
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly List<IHost> _hosts = [];
    private readonly ConcurrentQueue<(int EventId, string Text)> _log = new();

    public int SeedPort { get; } = FreePorts.Next();

    /// <summary>With a connection string, the nodes are replicas.</summary>
    public string? Postgres { get; init; }

    public IEnumerable<string> GetLog(int eventId) => _log.Where(line => line.EventId == eventId).Select(line => line.Text);

    public async Task<string> WaitForLogAsync(int eventId)
    {
        await Eventually.Async(() => GetLog(eventId).Any(), () => string.Join('\n', _log), Patience);
        return GetLog(eventId).First();
    }

    public HostApplicationBuilder CreateBuilder()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(this);
        return builder;
    }

    /// <summary>Gives the next node its name, ports and cluster.</summary>
    public MeshBuilder Place(MeshBuilder mesh)
    {
        var port = _hosts.Count == 0 ? SeedPort : FreePorts.Next();
        mesh.Set("mesh.node.name", $"node{_hosts.Count + 1}").Set("mesh.node.hostname", "127.0.0.1")
            .Set("mesh.node.port", $"{port}").Set("mesh.node.data-port", $"{FreePorts.Next()}").Set("petabridge.cmd.port", $"{FreePorts.Next()}")
            .Set("mesh.drain.announce", "0ms").Set("mesh.requests.default-deadline", "30s").Set("mesh.service-defaults.slow-start", "0s")
            .Set("mesh.detection.min-ping-timeout", "3s").Set("mesh.detection.min-deviation", "500ms");
        return Postgres is null
            ? mesh.Set("mesh.node.seeds", $"127.0.0.1:{SeedPort}").Set("mesh.formation.alone", "on").Set("mesh.state.store", "memory")
            : mesh.UsePostgresCluster(Postgres);
    }

    public IHost Build(HostApplicationBuilder builder)
    {
        _hosts.Add(builder.Build());
        return _hosts[^1];
    }

    public IHost Build(Action<MeshBuilder> configure, Action<IServiceCollection>? services = null)
    {
        var builder = CreateBuilder();
        services?.Invoke(builder.Services);
        return Build(builder.AddMesh(mesh => configure(Place(mesh))));
    }

    /// <summary>Starts a node, and waits until it is ready.</summary>
    public async Task<IHost> StartAsync(Action<MeshBuilder> configure, Action<IServiceCollection>? services = null)
    {
        var host = Build(configure, services);
        await host.StartAsync().WaitAsync(Patience);
        await host.Services.GetRequiredService<IMeshState>().WaitUntilReadyAsync().WaitAsync(Patience);
        return host;
    }

    /// <summary>Stops a node gracefully.</summary>
    public async Task StopAsync(IHost host)
    {
        _hosts.Remove(host);
        await host.StopAsync();
        host.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        while (_hosts is [.., var last])
        {
            await StopAsync(last);
        }
    }

    ILogger ILoggerProvider.CreateLogger(string categoryName) => this;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => true;

    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _log.Enqueue((eventId.Id, $"{formatter(state, exception)} {exception}"));

    void IDisposable.Dispose()
    {
    }
}

internal static class HostExtensions
{
    public static ActorSystem GetSystem(this IHost host) => host.Services.GetRequiredService<ActorSystem>();

    public static IActorRef GetActor<TKey>(this IHost host) => host.Services.GetRequiredService<IRequiredActor<TKey>>().ActorRef;
}
