using System.Diagnostics;

namespace Mesh.Tests.Support;

/// <summary>A PgBouncer in transaction mode before a <see cref="PostgresServer"/>, with fewer connections than its clients have.</summary>
public sealed class PgBouncer : IAsyncLifetime
{
    /// <summary>The number of connections to the server for each database.</summary>
    public const int PoolSize = 4;

    private const string Program = "/usr/sbin/pgbouncer";
    private const string NotInstalled = "PgBouncer is not installed: apt-get install pgbouncer";

    private readonly PostgresServer _server = new();
    private Process? _pooler;

    /// <summary>Why its tests are skipped, or null.</summary>
    public static string? Missing { get; } = PostgresServer.Missing ?? Requires.GetSkipReason(File.Exists(Program), NotInstalled);

    public string ConnectionTo(string database) => $"Host={_server.SocketDirectory};Port=6432;Database={database};Username=mesh";

    public string DirectConnectionTo(string database) => $"Host={_server.SocketDirectory};Database={database};Username=mesh";

    public async Task InitializeAsync()
    {
        if (Missing is not null)
        {
            return;
        }

        Assert.True(File.Exists(Program), NotInstalled);
        await _server.InitializeAsync();
        var settings = Path.Combine(_server.SocketDirectory, "pgbouncer.ini");
        await File.WriteAllTextAsync(settings, $"""
            [databases]
            * = host={_server.SocketDirectory} user=mesh
            [pgbouncer]
            listen_port = 6432
            unix_socket_dir = {_server.SocketDirectory}
            auth_type = any
            pool_mode = transaction
            default_pool_size = {PoolSize}
            ignore_startup_parameters = extra_float_digits
            """);
        const string Script = "exec >/dev/null 2>&1; \"$@\" & cat; kill -TERM $!; wait";
        string[] command = [.. PostgresProcess.Unprivileged, "sh", "-c", Script, "sh", Program, settings];
        _pooler = Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true });
        await Eventually.Async(
            () => Task.FromResult(File.Exists(Path.Combine(_server.SocketDirectory, ".s.PGSQL.6432"))), () => "PgBouncer has no socket", TimeSpan.FromMinutes(1));
    }

    public async Task DisposeAsync()
    {
        if (_pooler is not null)
        {
            _pooler.StandardInput.Close();
            await _pooler.WaitForExitAsync();
            _pooler.Dispose();
        }

        await _server.DisposeAsync();
    }
}
