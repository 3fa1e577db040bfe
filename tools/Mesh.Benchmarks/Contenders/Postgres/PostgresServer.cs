using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Contenders.Postgres;

/// <summary>
/// The PostgreSQL that contenders store in, with the settings that it has when it is installed, and files of its own in a temporary directory.
/// </summary>
/// <remarks>
/// The first contender that needs it starts it, in the process that controls the others. It ends with that process, however that ends.
/// </remarks>
internal static class PostgresServer
{
    internal const int DefaultMaxConnections = 100;

    /// <summary>Tells the other processes where it is.</summary>
    private const string Variable = "BENCHMARKS_POSTGRES";

    /// <summary>Runs the server until the standard input is closed, and then removes its files.</summary>
    private const string Script = "trap '' HUP INT TERM; exec >/dev/null 2>&1; \"$@\" & cat; kill -INT $!; wait; rm -rf \"$0\"";

    private static readonly string? Binaries = Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Select(version => Path.Combine(version, "bin")).Where(Directory.Exists).Max()
        : null;

    private static readonly Lazy<string> Started = new(Start);

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Style", "IDE0052", Justification = "Collected as garbage it would close the server's input.")]
    private static Process? _server;

    private static DelayProxy? _proxy;

    /// <summary>The limit with which the server starts. Side by side, the pools of all contenders exceed PostgreSQL's default.</summary>
    internal static int MaxConnections { get; set; } = 300;

    /// <summary>The id of the server's main process; null if this process has not started a server.</summary>
    internal static int? ProcessId { get; private set; }

    /// <summary>A connection string of Npgsql without a database; starts the server if need be.</summary>
    /// <exception cref="InvalidOperationException">PostgreSQL is not installed, or the server does not start.</exception>
    internal static string Address => Environment.GetEnvironmentVariable(Variable) ?? Started.Value;

    /// <summary>The version that is installed.</summary>
    internal static string Version => Binaries is null ? "not installed" : Run(Path.Combine(Binaries, "postgres"), "--version").Trim();

    /// <summary>Whether connections pass through a <see cref="DelayProxy"/>.</summary>
    internal static bool HasProxy => _proxy is not null;

    /// <summary>Adds a proxy if a load needs one, because the proxy costs processor time. Call this before the server starts.</summary>
    internal static void PlanLatencies(IEnumerable<int> milliseconds) => _proxy ??= milliseconds.Any(latency => latency > 0) ? new() : null;

    /// <summary>Delays each answer of the server from now on. Requires <see cref="PlanLatencies"/>.</summary>
    internal static void SetLatency(TimeSpan latency) => _proxy?.Delay = latency;

    private static string Start()
    {
        if (Binaries is null)
        {
            throw new InvalidOperationException("PostgreSQL is not installed: apt-get install postgresql");
        }

        var (directory, port) = (Directory.CreateTempSubdirectory("mesh-benchmarks-pg-").FullName, FreePort());
        if (Environment.IsPrivilegedProcess)
        {
            Run("chown", "postgres", directory);
        }

        var data = Path.Combine(directory, "data");
        Run([.. Unprivileged, Path.Combine(Binaries, "initdb"), "--auth=trust", "--username=mesh", "--encoding=UTF8", "--locale=C.UTF-8", data]);
        _server = Process.Start(Command([
            "sh", "-c", Script, directory,
            .. Unprivileged,
            Path.Combine(Binaries, "postgres"), "-D", data, "-k", directory, "-c", "listen_addresses=127.0.0.1", "-p", port,
            "-c", $"max_connections={MaxConnections}",
        ]));
        Run("timeout", "60", "sh", "-c", "until \"$0\" -q -h 127.0.0.1 -p \"$1\"; do sleep 0.1; done", Path.Combine(Binaries, "pg_isready"), port);
        ProcessId = int.Parse(File.ReadLines(Path.Combine(data, "postmaster.pid")).First(), CultureInfo.InvariantCulture);
        var serverPort = int.Parse(port, CultureInfo.InvariantCulture);
        var address = $"Host=127.0.0.1;Port={_proxy?.Start(serverPort) ?? serverPort};Username=mesh;SSL Mode=Disable";
        Environment.SetEnvironmentVariable(Variable, address);
        return address;
    }

    /// <summary>Returns a port that no cluster is given.</summary>
    private static string FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        return $"{((IPEndPoint)listener.LocalEndpoint).Port}";
    }

    /// <summary>PostgreSQL does not run as root.</summary>
    private static string[] Unprivileged => Environment.IsPrivilegedProcess
        ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
        : [];

    /// <summary>Returns what a program has written.</summary>
    private static string Run(params string[] command)
    {
        var start = Command(["sh", "-c", "exec 2>&1; exec \"$0\" \"$@\"", .. command]);
        start.RedirectStandardOutput = true;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var said = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? said : throw new InvalidOperationException($"{string.Join(' ', command)} failed: {said.Trim()}");
    }

    private static ProcessStartInfo Command(string[] command) => new(command[0], command[1..])
    {
        RedirectStandardInput = true,
        WorkingDirectory = "/", // which every user can enter
    };
}
