using System.IO.Compression;
using Mesh.Storage.Postgres;
using Mesh.Storage.Sqlite;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Mesh.Storage.Tests.Support;

/// <summary>The database of one test, empty at first.</summary>
internal abstract class TestDatabase : IAsyncDisposable
{
    /// <summary>Whether several processes can use it.</summary>
    public abstract bool IsShared { get; }

    /// <summary>The release of Mesh whose stored data it has at first; null for none.</summary>
    public string? MadeBy { get; init; }

    public abstract IStateDatabase Connect();

    /// <summary>Switches off safeguards for later connections. Returns false for the SQL databases, which have no such switches.</summary>
    public virtual bool TrySetSafeguards(Safeguards safeguards) => false;

    /// <summary>Does what the first store expects to find.</summary>
    public abstract Task PrepareAsync();

    /// <summary>Runs SQL beside the store, and returns its first value.</summary>
    public abstract Task<object?> QueryAsync(string sql);

    /// <summary>Keeps everybody else from writing keys, until it is disposed.</summary>
    public abstract Task<IAsyncDisposable> BlockAsync();

    public abstract ValueTask DisposeAsync();

    /// <summary>Opens a file of the folder Formats.</summary>
    protected static Stream OpenFormat(string name) => typeof(TestDatabase).Assembly.GetManifestResourceStream(name)!;
}

internal sealed class SqliteTestDatabase : TestDatabase
{
    public string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("mesh-sqlite-").FullName;

    public override bool IsShared => true;

    public override IStateDatabase Connect() => new SqliteDatabase(Directory);

    public override async Task PrepareAsync()
    {
        if (MadeBy is not null)
        {
            await using var packed = new GZipStream(OpenFormat($"state-{MadeBy}.db.gz"), CompressionMode.Decompress);
            await using var file = File.Create(Path.Combine(Directory, "state.db"));
            await packed.CopyToAsync(file);
        }
    }

    public override async Task<object?> QueryAsync(string sql)
    {
        await using var connection = await ConnectAsync();
        return await ExecuteAsync(connection, sql);
    }

    public override async Task<IAsyncDisposable> BlockAsync()
    {
        var connection = await ConnectAsync();
        await ExecuteAsync(connection, "begin immediate");
        return connection;
    }

    public override ValueTask DisposeAsync()
    {
        System.IO.Directory.Delete(Directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    private static async Task<object?> ExecuteAsync(SqliteConnection connection, string sql)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync();
    }

    private async Task<SqliteConnection> ConnectAsync()
    {
        var connection = new SqliteConnection($"Data Source={Directory}/state.db;Pooling=false");
        await connection.OpenAsync();
        return connection;
    }
}

internal sealed class PostgresTestDatabase(PostgresServer server) : TestDatabase
{
    private readonly string _schema = $"test_{Guid.NewGuid():N}";
    private NpgsqlDataSource? _source;

    public string ConnectionString => server.ConnectionTo(_schema);

    private NpgsqlDataSource Source => _source ??= NpgsqlDataSource.Create(ConnectionString);

    public override bool IsShared => true;

    public override IStateDatabase Connect() => new PostgresDatabase(ConnectionString);

    public override async Task PrepareAsync()
    {
        await QueryAsync($"create schema {_schema}");
        if (MadeBy is not null)
        {
            using var sql = new StreamReader(OpenFormat($"state-{MadeBy}.sql"));
            await QueryAsync(await sql.ReadToEndAsync());
        }
    }

    public override async Task<object?> QueryAsync(string sql)
    {
        await using var command = Source.CreateCommand(sql);
        command.CommandTimeout = 600; // some tests insert large backlogs on a busy machine
        return await command.ExecuteScalarAsync();
    }

    public override Task<IAsyncDisposable> BlockAsync() => BlockAsync("lock table mesh_state in exclusive mode");

    public async Task<IAsyncDisposable> BlockAsync(string sql)
    {
        var connection = await Source.OpenConnectionAsync();
        await using var command = new NpgsqlCommand($"begin; {sql}", connection);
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
