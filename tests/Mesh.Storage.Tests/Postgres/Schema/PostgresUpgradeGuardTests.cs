using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class PostgresUpgradeGuardTests(PostgresServer server) : UpgradeGuardContract(new PostgresTestDatabase(server))
{
    /// <summary>Gives the rest of a transaction the settings of Mesh 1.x.</summary>
    private const string As1X = """
        set local enable_seqscan = off; set local enable_bitmapscan = off; set local enable_hashjoin = off; set local enable_mergejoin = off;
        set local jit = off; set local plan_cache_mode = force_generic_plan;
        """;

    private const string InsertRow = "insert into mesh_node (id, address) values ('old#1', 'host:4053')";

    private protected override string SelectVersion => "select version from mesh_schema";

    private protected override string CountOldReplyTables =>
        "select count(to_regclass('mesh_reply_' || slot)) from generate_series(0, 2) as slot";

    private string ConnectionString => ((PostgresTestDatabase)Beside).ConnectionString;

    [StoreFact]
    public async Task Open_RowOfAKilledNode_WaitsUntilItHasExpired()
    {
        await Beside.QueryAsync($"{InsertRow}; update mesh_node set seen = now() - interval '20 s'");
        await Assert.ThrowsAsync<UpgradePendingException>(() => OpenAsync());

        await Beside.QueryAsync("update mesh_node set seen = now() - interval '60 s'");
        await using var store = await OpenAsync();

        Assert.Empty(await store.Nodes!.ListAsync());
    }

    [StoreFact]
    public async Task Open_NodeOf1XCommitsItsRowDuringTheUpgrade_Waits()
    {
        await using var node = (NpgsqlConnection)await ((PostgresTestDatabase)Beside).BlockAsync(InsertRow);
        var opening = OpenAsync();
        await Eventually.Async(
            async () => await Beside.QueryAsync("select exists (select from pg_locks where relation = 'mesh_node'::regclass and not granted)") is true,
            () => "the upgrade does not wait for the row",
            TimeSpan.FromSeconds(30));

        await PostgresMigration.ExecuteAsync(node, "commit");

        await Assert.ThrowsAsync<UpgradePendingException>(() => opening);
        Assert.Equal("3, oldest 1", await ReadVersionsAsync());
    }

    [StoreFact]
    public async Task Write_AfterAnUpgradeWithoutTheNodeTable_FailsForANodeOf1X()
    {
        await Beside.QueryAsync("drop table mesh_node");
        await Beside.QueryAsync(PostgresSchema.Script());

        var error = await Assert.ThrowsAsync<PostgresException>(() => Beside.QueryAsync($"{As1X} update mesh_state set claim = 1"));

        Assert.Contains("Mesh 2 has upgraded this store", error.MessageText, StringComparison.Ordinal);
    }

    [StoreFact]
    public async Task Write_AfterTheUpgrade_FailsOnlyForANodeOf1X()
    {
        await (await OpenAsync()).DisposeAsync();
        string[] writes =
        [
            "insert into mesh_state (service, key, claim) values ('cart', 'anna', 1)", "update mesh_state set claim = 1", "delete from mesh_state",
            "update mesh_message set due = now()", "delete from mesh_message",
        ];

        foreach (var write in writes)
        {
            var error = await Assert.ThrowsAsync<PostgresException>(() => Beside.QueryAsync($"{As1X} {write}"));

            Assert.Contains("Mesh 2 has upgraded this store", error.MessageText, StringComparison.Ordinal);
            await Beside.QueryAsync($"set local plan_cache_mode = force_generic_plan; set local enable_mergejoin = off; {write}");
        }
    }

    [StoreFact]
    public async Task Insert_By1XAfterTheUpgrade_StoresNoRowOfANode()
    {
        await using var store = await OpenAsync();

        await Beside.QueryAsync($"{As1X} {InsertRow}");
        await store.Nodes!.WriteAsync(new("new#1", "host:4053", "cluster", []));

        Assert.Equal("new#1", Assert.Single(await store.Nodes.ListAsync()).Id);
    }

    [StoreFact]
    public async Task Script_ForARoleWithoutDdlRights_UpgradesOnlyAfterTheStop()
    {
        var role = $"node_{Guid.NewGuid():N}";
        var restricted = new NpgsqlConnectionStringBuilder(ConnectionString) { Username = role };
        await Beside.QueryAsync($"""
            create role {role} login; grant usage on schema {restricted.SearchPath} to {role};
            grant select, insert, update, delete, truncate on all tables in schema {restricted.SearchPath} to {role}
            """);
        await using (await StartNodeOf1XAsync())
        {
            var error = await Assert.ThrowsAsync<PostgresException>(() => Beside.QueryAsync(PostgresSchema.Script()));
            Mentions.All(error.MessageText, "old#1 at host:4053", "Stop all 1.x nodes");
            Assert.Equal("3, oldest 1", await ReadVersionsAsync());
        }

        await using var database = new PostgresDatabase(restricted.ConnectionString);
        var denied = await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default));
        Assert.Contains("--state-schema", denied.Message, StringComparison.Ordinal);

        await Beside.QueryAsync(PostgresSchema.Script());
        await database.OpenAsync(default);
        await database.Nodes.WriteAsync(new("new#1", "host:4053", "cluster", []));
        await Beside.QueryAsync(PostgresSchema.Script()); // the rows of Mesh 2 do not stop the script
        Assert.Single(await database.ClaimAsync([new(new("cart", "anna"), 1)]));
    }

    [StoreFact]
    public async Task Open_ThroughADataSource_UpgradesAndWrites()
    {
        await using var source = NpgsqlDataSource.Create(ConnectionString);

        await using var store = await StateStore.OpenAsync(new PostgresDatabase("", new() { DataSource = source }), new(), default);

        Assert.Equal("5, oldest 5", await ReadVersionsAsync());
        await store.Archive.PingAsync(default);
        Assert.NotNull(await store.ClaimAsync(new("cart", "anna"), default));
    }

    private protected override Task CreateTablesOf1XAsync() =>
        Beside.QueryAsync($"{PostgresSchema.Statements(0, UpgradeGuard.LastVersionOf1X)} do $$ begin {PostgresNodes.Create} end $$");

    private protected override async Task<IAsyncDisposable> StartNodeOf1XAsync()
    {
        await Beside.QueryAsync(InsertRow);
        return new Row(Beside);
    }

    private protected override string CreateInboxOf1X(Guid id) => $"""
        create table mesh_inbox (id uuid primary key, expires timestamptz not null, repeats bigint not null default 0);
        insert into mesh_inbox values ('{id}', now() + interval '1 day');
        """;

    private protected override string InsertReply(int slot, Guid id) => $"insert into mesh_reply values ('{id}', {slot}, {slot}, '')";

    private protected override IStateDatabase Connect(bool mustExist) => new PostgresStoreProvider(ConnectionString).CreateDatabase(mustExist);

    private sealed class Row(TestDatabase database) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync() => await database.QueryAsync("delete from mesh_node");
    }
}
