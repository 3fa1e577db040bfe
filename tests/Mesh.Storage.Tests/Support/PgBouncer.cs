using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Storage.Tests.Support;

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
        // The pooler would keep its connections to each test's database, until the server has none left.
        await QueryAsync(
            $"select count(pg_terminate_backend(pid)) from pg_stat_activity where datname = '{_name}' and pid <> pg_backend_pid()");
        await Source.DisposeAsync();
    }
}
