namespace Mesh.Tests.Support;

/// <summary>An xunit fixture with a temporary PostgreSQL server on a Unix socket.</summary>
public sealed class PostgresServer : IAsyncLifetime
{
    private readonly PostgresProcess _process;
    private readonly PostgresServer? _primary;

    public PostgresServer()
        : this(settings: [])
    {
    }

    /// <summary>Creates a server with further settings, each as <c>name=value</c>.</summary>
    internal PostgresServer(string[] settings) => _process = new() { Settings = ["fsync=off", "deadlock_timeout=10ms", .. settings] };

    /// <summary>Creates a standby of another server.</summary>
    internal PostgresServer(PostgresServer primary)
        : this() => _primary = primary;

    /// <summary>Why the tests of PostgreSQL are skipped, or null.</summary>
    public static string? Missing { get; } = Requires.GetSkipReason(PostgresProcess.IsInstalled, PostgresProcess.NotInstalled);

    public string SocketDirectory => _process.SocketDirectory;

    /// <summary>Returns a connection string for a schema of one test.</summary>
    public string ConnectionTo(string schema) => $"Host={SocketDirectory};Database=postgres;Username=mesh;Search Path={schema}";

    public async Task InitializeAsync()
    {
        if (Missing is not null)
        {
            return;
        }

        if (_primary is null)
        {
            await _process.CreateAsync("--locale=C", "--no-sync");

            // A commit that asks for synchronous replication waits forever, because no standby has this name.
            await File.AppendAllTextAsync(
                Path.Combine(_process.DataDirectory, "postgresql.conf"),
                "synchronous_standby_names = nobody\nsynchronous_commit = local\n");
        }
        else
        {
            await _process.CreateStandbyAsync(_primary._process);
        }

        await _process.StartAsync();
    }

    /// <inheritdoc cref="PostgresProcess.StopAsync"/>
    public Task StopAsync() => _process.StopAsync();

    public Task DisposeAsync() => _process.DeleteAsync();
}
