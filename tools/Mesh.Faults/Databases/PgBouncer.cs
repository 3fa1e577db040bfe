using System.Diagnostics;
using Mesh.Faults.Processes;
using Mesh.Tests.Support;

namespace Mesh.Faults.Databases;

/// <summary>A PgBouncer of a scenario's own, on a Unix socket beside that of its database. It gives a server's connection to each transaction.</summary>
internal sealed class PgBouncer : IAsyncDisposable
{
    private const int Port = 6432;

    private static readonly string? Program = new[] { "/usr/sbin/pgbouncer", "/usr/bin/pgbouncer" }.FirstOrDefault(File.Exists);

    private readonly ChildProcess _process;

    private PgBouncer(ChildProcess process, string connectionString) => (_process, ConnectionString) = (process, connectionString);

    /// <summary>Whether this machine has PgBouncer.</summary>
    internal static bool IsInstalled => Program is not null;

    /// <summary>How a node reaches the database through it.</summary>
    internal string ConnectionString { get; }

    /// <summary>Starts it. Who connects waits until it listens.</summary>
    /// <param name="database">The database.</param>
    /// <param name="servers">How many connections to the database all its clients share.</param>
    /// <param name="output">The file with its log.</param>
    internal static async Task<PgBouncer> StartAsync(ScenarioDatabase database, int servers, string output)
    {
        var settings = Path.Combine(database.Host, "pgbouncer.ini");
        await File.WriteAllTextAsync(settings, $"""
            [databases]
            postgres = host={database.Host} user=mesh
            [pgbouncer]
            unix_socket_dir = {database.Host}
            listen_port = {Port}
            auth_type = any
            pool_mode = transaction
            default_pool_size = {servers}
            max_client_conn = 1000
            """).ConfigureAwait(false);
        string[] command = [.. PostgresProcess.Unprivileged, Program!, settings];
        var process = ChildProcess.Start(new ProcessStartInfo(command[0], command[1..]), output);
        var socket = Path.Combine(database.Host, $".s.PGSQL.{Port}");
        while (!File.Exists(socket))
        {
            if (process.HasExited)
            {
                throw new InvalidOperationException($"PgBouncer has ended: see {output}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20)).ConfigureAwait(false);
        }

        return new(process, ScenarioDatabase.ConnectionTo(database.Host, Port));
    }

    public ValueTask DisposeAsync() => _process.DisposeAsync();
}
