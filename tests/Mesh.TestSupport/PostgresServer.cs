using System.Diagnostics;

namespace Mesh.Tests.Support;

/// <summary>A PostgreSQL of the tests' own, in a temporary directory and on a Unix socket. It ends with this process, however that ends.</summary>
public sealed class PostgresServer : IAsyncLifetime
{
    private const string NotInstalled = "PostgreSQL is not installed: apt-get install postgresql";

    /// <summary>The folder with <c>initdb</c>: <c>POSTGRES_BIN</c>, to test another version, or else Debian's newest.</summary>
    private static readonly string? Binaries = Environment.GetEnvironmentVariable("POSTGRES_BIN") is { Length: > 0 } given ? given
        : Directory.Exists("/usr/lib/postgresql")
        ? Directory.GetDirectories("/usr/lib/postgresql").Select(version => Path.Combine(version, "bin")).Where(HasServer).Max()
        : null;

    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-pg-").FullName;
    private readonly PostgresServer? _primary;
    private Process? _server;

    public PostgresServer()
    {
    }

    /// <summary>A standby of another server.</summary>
    internal PostgresServer(PostgresServer primary) => _primary = primary;

    /// <summary>Why the tests of PostgreSQL are skipped, or null.</summary>
    public static string? Missing { get; } = Requires.GetSkipReason(HasServer(Binaries), NotInstalled);

    /// <summary>The directory of its socket.</summary>
    public string SocketDirectory => _directory;

    /// <summary>Returns a connection string for a schema of one test.</summary>
    public string ConnectionTo(string schema) => $"Host={_directory};Database=postgres;Username=mesh;Search Path={schema}";

    public async Task InitializeAsync()
    {
        if (Missing is not null)
        {
            return;
        }

        Assert.True(HasServer(Binaries), NotInstalled);
        var data = Path.Combine(_directory, "data");
        if (Environment.IsPrivilegedProcess)
        {
            await RunAsync("chown", "postgres", _directory);
        }

        if (_primary is null)
        {
            await RunAsync([.. Unprivileged(), Program("initdb"), "--auth=trust", "--username=mesh", "--encoding=UTF8", "--locale=C", "--no-sync", data]);

            // Commits wait for a standby that never comes, if they ask for it.
            await File.AppendAllTextAsync(Path.Combine(data, "postgresql.conf"), "synchronous_standby_names = nobody\nsynchronous_commit = local\n");
        }
        else
        {
            await RunAsync([.. Unprivileged(), Program("pg_basebackup"), "-h", _primary._directory, "-U", "mesh", "-D", data, "-R", "-c", "fast", "--no-sync"]);
        }

        _server = Start([
            "sh", "-c", "\"$@\" & cat; kill -INT $!; wait", "sh",
            .. Unprivileged(), Program("postgres"), "-D", data, "-k", _directory, "-c", "listen_addresses=", "-c", "fsync=off", "-c", "deadlock_timeout=10ms"]);
        await Eventually.Async(
            async () => await ExitCodeAsync(Program("pg_isready"), "-q", "-h", _directory) == 0,
            () => "pg_isready says no",
            TimeSpan.FromMinutes(1));
    }

    /// <summary>Shuts it down. A standby has all that was stored by then.</summary>
    public async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            server.StandardInput.Close();
            await server.WaitForExitAsync();
            server.Dispose();
        }
    }

    public async Task DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Returns whether a folder has the server's programs. The package with only the client creates the same folder.</summary>
    private static bool HasServer(string? folder) => folder is not null && File.Exists(Path.Combine(folder, "initdb"));

    private static string Program(string name) => Path.Combine(Binaries!, name);

    internal static string[] Unprivileged() =>
        Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"] : [];

    private static async Task RunAsync(params string[] command) => Assert.Equal(0, await ExitCodeAsync(command));

    private static async Task<int> ExitCodeAsync(params string[] command)
    {
        using var process = Start(command);
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    internal static Process Start(string[] command)
    {
        var process = new Process
        {
            StartInfo = new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            },
        };
        process.OutputDataReceived += (_, _) => { };
        process.ErrorDataReceived += (_, _) => { };
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }
}
