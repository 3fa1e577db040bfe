using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class PostgresIndexTests : IndexContract
{
    private readonly PostgresTestDatabase _database;

    public PostgresIndexTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresIndexTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    [StoreFact]
    public async Task TheBuilderSkipsAKeyThatACommitHasLocked()
    {
        await SetAsync("anna", 1, isIndexed: false);
        await SetAsync("ben", 2, isIndexed: false);
        var index = await RegisterAsync();
        var results = Compute(await Tables.ReadSourcesAsync(index, "", 10));

        await using (await _database.BlockAsync("update mesh_state set claim = claim where key = 'anna'"))
        {
            Assert.Equal([results[0]], await Tables.WriteAsync(index, results));
        }
    }

    [StoreFact]
    public async Task RegisteringGivesUpInsteadOfHoldingUpCommitsBehindALongTransaction()
    {
        await ClaimAsync("anna");
        await using (await _database.BlockAsync("update mesh_state set claim = claim where key = 'anna'"))
        {
            var error = await Assert.ThrowsAsync<DatabaseException>(RegisterAsync);
            Assert.Equal(DatabaseFault.Delayed, error.Fault);
            await SetAsync("ben", 1);
        }

        Assert.Empty(await Tables.ListAsync(null));
    }

    [StoreFact]
    public async Task AnIndexWhoseTriggersWereLostIsBuiltAgain()
    {
        var first = await RegisterAsync();
        await BuildAsync();
        await Beside.QueryAsync("""
            do $$ declare name text; begin
              for name in select tgname from pg_trigger where tgrelid = 'mesh_state'::regclass loop
                execute format('drop trigger %I on mesh_state', name);
              end loop;
            end $$
            """);

        var second = await RegisterAsync();

        Assert.Equal((false, false), (second.Id == first.Id, second.IsComplete));
    }

    [StoreFact]
    public async Task AnImportAndAManualDeletionAreTracked()
    {
        await RegisterAsync();
        await BuildAsync();
        await SetAsync("anna", 1);

        await Store.Archive.ImportAsync([new KeyItem(Key("ben"), new(1, 0, Json("2"), null))], ImportMode.Add);
        await Beside.QueryAsync("delete from mesh_state where key = 'anna'");

        Assert.Null(await FindAsync());
        await BuildAsync();
        Assert.Equal("ben", await FindAsync());
    }

    [StoreFact]
    public async Task ServicesShareTheTriggersAndKeepTheirIndexes()
    {
        var first = await RegisterAsync();
        await BuildAsync();

        string[] others = ["order", "null", "it's {a, \"b\"}\\"];
        foreach (var service in others.Concat(others))
        {
            await Tables.RegisterAsync(service, [Number], Noon);
        }

        Assert.Equal(3L, await Beside.QueryAsync("select count(*) from pg_trigger where tgrelid = 'mesh_state'::regclass"));
        Assert.Equal(0L, await Beside.QueryAsync("select count(*) from mesh_index where dropped"));
        await SetAsync("anna", 1, isIndexed: false);
        Assert.Equal((first.Id, false), ((await GetStatusAsync()).Id, (await GetStatusAsync()).IsComplete));
    }

    [StoreFact]
    public async Task AStricterDefaultIsolationIsOverriddenOrRefused()
    {
        var stricter = new NpgsqlConnectionStringBuilder(_database.ConnectionString) { Options = "-c default_transaction_isolation=serializable" };
        await using var source = NpgsqlDataSource.Create(stricter);
        await using var borrowed = new PostgresDatabase("", new PostgresAccess { DataSource = source });
        await using var direct = new PostgresDatabase(stricter.ConnectionString);
        await borrowed.OpenAsync(default);
        await direct.OpenAsync(default);

        var error = await Assert.ThrowsAsync<DatabaseException>(() => borrowed.Indexes.RegisterAsync("account", [Number], Noon));
        await direct.Indexes.RegisterAsync("account", [Number], Noon);

        Assert.Contains("set default_transaction_isolation = 'read committed'", error.Message, StringComparison.Ordinal);
        Assert.Single(await Tables.ListAsync("account"));
    }

    /// <summary>The connection keeps the plans that it has made while the tables were empty.</summary>
    [StoreFact]
    public async Task CommitsPagesAndBuildsReadNoMoreInLargeTables()
    {
        var index = await RegisterAsync();
        await BuildAsync();
        foreach (var table in $"mesh_state, {PostgresCollectionSchema.Tables}".Split(", "))
        {
            await Beside.QueryAsync($"alter table {table} set (autovacuum_enabled = off); analyze {table}"); // it would replace the plans
        }

        await using var single = new PostgresDatabase($"{_database.ConnectionString};Maximum Pool Size=1");
        await single.OpenAsync(default);
        IndexRange range = new(index.Id, [1], [100]), below = new(index.Id, [6], [7]), common = new(index.Id, [7], [7, 0]), rare = new(index.Id, [9], [9, 0]);
        var other = index with { Id = index.Id + 1 };
        Func<string, Task>[] operations =
        [
            CommitEntriesAsync,
            key => single.Collections.ReadAsync(new(Key(key), "lines", TextRange.All, IsDescending: true, Limit: 5)),
            key => single.Collections.CountAsync(Key(key), "lines", ["a"]),
            key => single.Indexes.WriteAsync(other, [new(new(key, Json("7"), 1), [7])]),
            _ => QueryAsync(new("account", TextRange.All, [range]) { SortIndex = index.Id }, range),
            _ => QueryAsync(new("account", TextRange.All, [below]) { SortIndex = index.Id }, below),
            _ => QueryAsync(new("account", TextRange.WithPrefix("a"), [common]), common),
            _ => QueryAsync(new("account", TextRange.WithPrefix("z"), [common]) { IsDescending = true }, common),
            _ => QueryAsync(new("account", TextRange.WithPrefix("k"), [rare]), rare),
            _ => QueryAsync(new("account", TextRange.WithPrefix("k2"), [range]), source: null),
        ];
        foreach (var operation in operations)
        {
            await operation("first");
        }

        // Long keys spread each index over more than 300 pages.
        await using var filler = NpgsqlDataSource.Create($"{_database.ConnectionString};Pooling=false"); // its counters are published when it closes
        await using var fill = filler.CreateCommand($$"""
            select set_config('{{IndexCommit.MaintainedSetting}}', '{{{index.Id}}}', true);
            insert into mesh_state (service, key, claim, state) select 'account', rpad('k' || n, 150, '.'), 0, '7' from generate_series(1, 20000) n;
            insert into mesh_index_entry select key, {{index.Id}}, '\x07' from mesh_state on conflict do nothing;
            insert into mesh_index_backlog select {{other.Id}}, key, 1 from mesh_state;
            insert into mesh_collection select 'account', key, 'lines', md5(random()::text)::uuid, 1 from mesh_state on conflict do nothing;
            insert into mesh_entry select id, key, '1' from mesh_collection on conflict do nothing;
            """);
        await fill.ExecuteNonQueryAsync();

        var before = await CountPagesAsync();
        foreach (var operation in operations)
        {
            await operation("second");
        }

        Assert.InRange(await CountPagesAsync() - before, 1, 300);

        Task QueryAsync(KeyQuery query, IndexRange? source) => single.Indexes.QueryAsync(new(query, source), 5, 1_000);

        async Task CommitEntriesAsync(string key)
        {
            await single.ClaimAsync([new(Key(key), 1)]);
            var writes = new CollectionWrites(ClearsAll: true, [new("lines", false, [new("a", Json("1")), new("b", null)])]);
            Assert.Equal([true], await single.CommitAsync([Commit(new(Key(key), 1, 0), 7, isIndexed: true) with { Collections = writes }]));
        }

        async Task<long> CountPagesAsync()
        {
            // A backend publishes its counters when it has been idle for a second, or when a later transaction ends after that time.
            await Task.Delay(TimeSpan.FromSeconds(1.1));
            await single.ReadAsync(Key("none"));
            await single.ReadAsync(Key("none"));
            return (long)(await Beside.QueryAsync(
                "select sum(idx_blks_read + idx_blks_hit)::bigint from pg_statio_user_indexes where schemaname = current_schema()"))!;
        }
    }
}
