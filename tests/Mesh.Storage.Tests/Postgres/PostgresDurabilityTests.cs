using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The level of <c>synchronous_commit</c> with which Mesh's transactions end.</summary>
[Collection(PgBouncerTests.Name)]
public sealed class PostgresDurabilityTests(PgBouncer pooler)
{
    /// <summary>A deferred trigger runs at the end of its transaction, so it sees the level that decides the durability.</summary>
    private const string Observe = """
        create table seen (level text);
        create function observe() returns trigger language plpgsql
          as $$ begin insert into seen values (current_setting('synchronous_commit')); return null; end $$;
        create constraint trigger observe after update of version on mesh_state initially deferred for each row execute function observe();
        create constraint trigger observe after insert on mesh_message initially deferred for each row execute function observe()
        """;

    private const string ReadLevels = "with taken as (delete from seen returning level) select string_agg(distinct level, ' ') from taken";

    private static readonly DurableKey Anna = new("account", "anna");

    [PgBouncerFact]
    public Task Write_Directly_RaisesOffToLocal() => AssertWritesWaitAsync();

    [PgBouncerFact]
    public Task Write_BehindAPooler_RaisesOffToLocal() => AssertWritesWaitAsync(usesPooler: true);

    [PgBouncerFact]
    public Task Write_ThroughADataSource_RaisesOffToLocal() => AssertWritesWaitAsync(usesDataSource: true);

    [PostgresTheory]
    [InlineData("on")]
    [InlineData("local")]
    public async Task Commit_ServerTurnsTheLevelOffLater_KeepsItsLevel(string level)
    {
        var server = new PostgresServer(["synchronous_standby_names="]);
        await server.InitializeAsync();
        try
        {
            var direct = server.ConnectionTo("public");
            await ReloadAsync(direct, level);
            await using var store = await StateStore.OpenAsync(new PostgresDatabase(direct), new(), default);
            await QueryAsync(direct, Observe);
            await CommitAsync(store);

            await ReloadAsync(direct, "off");
            await CommitAsync(store);

            Assert.Matches($"^(local )?{level}$", (string?)await QueryAsync(direct, ReadLevels)); // a new connection has the level local
        }
        finally
        {
            await server.DisposeAsync();
        }
    }

    private static async Task ReloadAsync(string connectionString, string level)
    {
        await QueryAsync(connectionString, $"alter system set synchronous_commit = {level}");
        await QueryAsync(connectionString, "select pg_reload_conf()");
        await Eventually.Async(
            async () => level.Equals(await QueryAsync(connectionString, "show synchronous_commit") as string, StringComparison.Ordinal),
            () => "the server has not reloaded its configuration",
            TimeSpan.FromMinutes(1));
    }

    private static async Task CommitAsync(StateStore store, IApplicationTransaction? transaction = null)
    {
        var claimed = await store.ClaimAsync(Anna, default);
        var commit = new KeyCommit { Before = new(Anna, claimed.Claim, claimed.Stored.Version), State = "1"u8.ToArray(), Transaction = transaction };
        Assert.Equal(CommitOutcome.Committed, (await store.CommitAsync(commit, default)).Outcome);
    }

    private static async Task<object?> QueryAsync(string connectionString, string sql)
    {
        await using var connection = new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    private async Task AssertWritesWaitAsync(bool usesPooler = false, bool usesDataSource = false)
    {
        var name = $"test_{Guid.NewGuid():N}";
        await QueryAsync(pooler.DirectConnectionTo("postgres"), $"create database {name}");
        var direct = pooler.DirectConnectionTo(name);
        await QueryAsync(direct, $"alter database {name} set synchronous_commit = off");
        var used = usesPooler ? pooler.ConnectionTo(name) : direct;
        await using var source = NpgsqlDataSource.Create(used);
        var database = new PostgresDatabase(used, access: usesDataSource ? new() { DataSource = source } : null);
        await using var store = await StateStore.OpenAsync(database, new(), default);
        await QueryAsync(direct, Observe);

        await CommitAsync(store);
        Assert.Equal("local", await QueryAsync(direct, ReadLevels));

        await store.SendAsync([new(Guid.NewGuid(), TimeSpan.FromDays(1), [new(Anna, "add", "1"u8.ToArray())])], default);
        Assert.Equal("local", await QueryAsync(direct, ReadLevels));

        var items = await database.Archive.ExportAsync(service: null, key: null, long.MaxValue, default).ToListAsync();
        await database.Archive.ImportAsync(items, ImportMode.Replace);
        Assert.Equal("local", await QueryAsync(direct, ReadLevels));

        await database.Archive.ClearAsync(Anna);
        Assert.Equal("local", await QueryAsync(direct, ReadLevels));

        await using var connection = await source.OpenConnectionAsync();
        await using (var transaction = await store.ApplicationTables!.BeginAsync(connection, new(TimeSpan.FromSeconds(30)), default))
        {
            await CommitAsync(store, transaction);
        }

        Assert.Equal("local", await QueryAsync(direct, ReadLevels));
        await using var show = new NpgsqlCommand("show synchronous_commit", connection);
        Assert.Equal("off", await show.ExecuteScalarAsync());
    }
}
