using System.Net;
using System.Net.Sockets;
using Mesh.Tests.Support;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>The PostgreSQL server that all contenders share, with its default settings.</summary>
/// <remarks>The controlling process starts the server on first use. The server stops when that process exits.</remarks>
internal static class BenchmarkServer
{
    internal const int DefaultMaxConnections = 100;

    /// <summary>The environment variable that passes the server's address to child processes.</summary>
    private const string Variable = "BENCHMARKS_POSTGRES";

    private static readonly Lazy<string> Started = new(() => StartAsync().GetAwaiter().GetResult());

    private static PostgresProcess? _server;
    private static DelayProxy? _proxy;

    /// <summary>The limit with which the server starts. Side by side, the pools of all contenders exceed PostgreSQL's default.</summary>
    internal static int MaxConnections { get; set; } = 500;

    /// <summary>The server's <c>shared_preload_libraries</c>. Set this before the server starts.</summary>
    internal static string Libraries { get; set; } = "";

    /// <summary>The id of the server's main process; null if this process has not started a server.</summary>
    internal static int? ProcessId { get; private set; }

    /// <summary>A connection string of Npgsql without a database; starts the server if necessary.</summary>
    /// <exception cref="InvalidOperationException">PostgreSQL is not installed, or the server does not start.</exception>
    internal static string Address => Environment.GetEnvironmentVariable(Variable) ?? Started.Value;

    /// <summary>The version that is installed.</summary>
    internal static string Version =>
        PostgresProcess.IsInstalled ? PostgresProcess.GetVersionAsync().GetAwaiter().GetResult() : "not installed";

    /// <summary>Whether connections pass through a <see cref="DelayProxy"/>.</summary>
    internal static bool HasProxy => _proxy is not null;

    /// <summary>Adds a proxy if a load needs one, because the proxy costs processor time. Call this before the server starts.</summary>
    internal static void PlanLatencies(IEnumerable<int> milliseconds) => _proxy ??= milliseconds.Any(latency => latency > 0) ? new() : null;

    /// <summary>Delays each answer of the server from now on. Requires <see cref="PlanLatencies"/>.</summary>
    internal static void SetLatency(TimeSpan latency) => _proxy?.Delay = latency;

    private static async Task<string> StartAsync()
    {
        var port = FindFreePort();
        string[] settings = [$"max_connections={MaxConnections}", $"shared_preload_libraries={Libraries}"];

        // The field keeps the garbage collector from closing the server's standard input, which would stop the server.
        _server = new() { TcpPort = port, Settings = settings, DeletesFilesOnStop = true };
        await _server.CreateAsync("--locale=C.UTF-8").ConfigureAwait(false);
        await _server.StartAsync().ConfigureAwait(false);
        ProcessId = _server.ProcessId;
        var address = $"Host=127.0.0.1;Port={_proxy?.Start(port) ?? port};Username=mesh;SSL Mode=Disable";
        Environment.SetEnvironmentVariable(Variable, address);
        return address;
    }

    /// <summary>Returns an ephemeral port, which no cluster uses.</summary>
    private static int FindFreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
