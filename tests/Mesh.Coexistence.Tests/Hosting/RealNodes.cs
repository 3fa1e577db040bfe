using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Faults.Networks;
using Mesh.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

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

    /// <summary>The nodes that have not been stopped.</summary>
    public IReadOnlyList<IHost> Hosts => _hosts;

    public string AllLogs => string.Join('\n', _log);

    public IEnumerable<string> GetLog(int eventId) => _log.Where(line => line.EventId == eventId).Select(line => line.Text);

    public async Task<string> WaitForLogAsync(int eventId)
    {
        await Eventually.Async(() => GetLog(eventId).Any(), () => string.Join('\n', _log), Patience);
        return GetLog(eventId).First();
    }

    public static async Task<string> CreateDatabaseAsync(PostgresServer server, string name)
    {
        await using var source = NpgsqlDataSource.Create(server.ConnectionTo("public"));
        await source.CreateCommand($"create database {name}").ExecuteNonQueryAsync();
        return new NpgsqlConnectionStringBuilder(server.ConnectionTo("public")) { Database = name }.ConnectionString;
    }

    /// <summary>Creates the builder of the next node. Its configuration has the node's name, ports and cluster.</summary>
    public HostApplicationBuilder CreateBuilder()
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(this);
        var settings = new Dictionary<string, string?>
        {
            ["mesh:node:name"] = $"node{_hosts.Count + 1}",
            ["mesh:node:hostname"] = "127.0.0.1",
            ["mesh:node:port"] = $"{(_hosts.Count == 0 ? SeedPort : FreePorts.Next())}",
            ["mesh:node:data-port"] = $"{FreePorts.Next()}",
            ["petabridge:cmd:port"] = $"{FreePorts.Next()}",
            ["mesh:drain:announce"] = "0ms",
            ["mesh:requests:default-deadline"] = "30s",
            ["mesh:service-defaults:slow-start"] = "0s",
            ["mesh:detection:min-ping-timeout"] = "3s",
            ["mesh:detection:min-deviation"] = "500ms",
        };
        builder.Configuration.AddInMemoryCollection(settings).AddInMemoryCollection(Postgres is null
            ? [new("mesh:node:seeds", $"127.0.0.1:{SeedPort}"), new("mesh:formation:alone", "on"), new("mesh:state:store", "memory")]
            : [new("mesh:cluster:postgres", Postgres)]);
        return builder;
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
        return Build(builder.AddMesh(mesh => configure(mesh)));
    }

    /// <summary>Starts a node, and waits until it is ready.</summary>
    public async Task<IHost> StartAsync(Action<MeshBuilder> configure, Action<IServiceCollection>? services = null)
    {
        var host = Build(configure, services);
        await host.StartAsync().WaitAsync(Patience);
        await Eventually.Async(() => host.Services.GetRequiredService<IMeshState>().Readiness.IsReady, () => string.Join('\n', _log), Patience);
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
