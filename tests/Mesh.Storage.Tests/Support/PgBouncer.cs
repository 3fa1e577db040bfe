using System.Diagnostics;
using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Support;

/// <summary>A PgBouncer in transaction mode before a <see cref="PostgresServer"/>, with fewer connections than its clients have.</summary>
public sealed class PgBouncer : IAsyncLifetime
{
    private const string Program = "/usr/sbin/pgbouncer";

    private readonly PostgresServer _server = new();
    private Process? _pooler;

    /// <summary>Why its tests are skipped, or null.</summary>
    public static string? Missing { get; } = PostgresServer.Missing ?? (File.Exists(Program) ? null : "PgBouncer is not installed: apt-get install pgbouncer");

    public string ConnectionTo(string database) => $"Host={_server.SocketDirectory};Port=6432;Database={database};Username=mesh";

    public string DirectConnectionTo(string database) => $"Host={_server.SocketDirectory};Database={database};Username=mesh";

    public async Task InitializeAsync()
    {
        if (Missing is not null)
        {
            return;
        }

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
            default_pool_size = 4
            ignore_startup_parameters = extra_float_digits
            """);
        _pooler = PostgresServer.Start([.. PostgresServer.Unprivileged(), "sh", "-c", "\"$@\" & cat; kill -TERM $!; wait", "sh", Program, settings]);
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

/// <summary>The tests that share the pooler.</summary>
[CollectionDefinition(Name)]
public sealed class PgBouncerTests : ICollectionFixture<PgBouncer>
{
    public const string Name = "PgBouncer";
}

/// <summary>A database that the store reaches through a pooler only.</summary>
internal sealed class PooledTestDatabase(PgBouncer pooler) : TestDatabase
{
    private readonly string _name = $"test_{Guid.NewGuid():N}";
    private NpgsqlDataSource? _source;

    public override bool IsShared => true;

    /// <summary>Leads through the pooler.</summary>
    public string ConnectionString => pooler.ConnectionTo(_name);

    private NpgsqlDataSource Source => _source ??= NpgsqlDataSource.Create(pooler.DirectConnectionTo(_name));

    public override IStateDatabase Connect() => new PostgresDatabase(ConnectionString);

    public override async Task PrepareAsync()
    {
        await using var source = NpgsqlDataSource.Create(pooler.DirectConnectionTo("postgres"));
        await using var command = source.CreateCommand($"create database {_name}");
        await command.ExecuteNonQueryAsync();
    }

    public override async Task<object?> QueryAsync(string sql)
    {
        await using var command = Source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }

    public override async Task<IAsyncDisposable> BlockAsync()
    {
        var connection = await Source.OpenConnectionAsync();
        await using var command = new NpgsqlCommand("begin; lock table mesh_state in exclusive mode", connection);
        await command.ExecuteNonQueryAsync();
        return connection;
    }

    public override async ValueTask DisposeAsync()
    {
        if (_source is not null)
        {
            await _source.DisposeAsync();
        }
    }
}
