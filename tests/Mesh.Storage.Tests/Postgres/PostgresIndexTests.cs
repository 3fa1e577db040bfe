using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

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

    /// <summary>The connection keeps the plans that it has made while the tables were empty.</summary>
    [StoreFact]
    public async Task CommitsAndPagesReadNoMoreRowsInLargeTables()
    {
        var index = await RegisterAsync();
        await BuildAsync();
        await Beside.QueryAsync("analyze");
        await using var single = new PostgresDatabase($"{_database.ConnectionString};Maximum Pool Size=1");
        await single.OpenAsync(default);
        await UseAsync("first");
        await Beside.QueryAsync($$"""
            select set_config('{{PostgresCollectionSchema.MaintainedSetting}}', '{{{index.Id}}}', true);
            insert into mesh_state (service, key, claim, state) select 'account', 'k' || n, 0, '1' from generate_series(1, 20000) n;
            insert into mesh_index_entry select 'k' || n, {{index.Id}}, set_byte('\x00', 0, n % 200) from generate_series(1, 20000) n;
            insert into mesh_collection select 'account', 'k' || n, 'lines', gen_random_uuid(), 1 from generate_series(1, 20000) n;
            insert into mesh_entry select id, 'a', '1' from mesh_collection on conflict do nothing;
            """);

        var before = await CountRowsAsync();
        await UseAsync("second");

        Assert.InRange(await CountRowsAsync() - before, 1, 2_000); // a scan of any of these tables reads 20,000

        async Task UseAsync(string key)
        {
            await single.ClaimAsync([new(Key(key), 1)]);
            var writes = new CollectionWrites(ClearsAll: true, [new("lines", false, [new("a", Json("1")), new("b", null)])]);
            Assert.Equal([true], await single.CommitAsync([Commit(new(Key(key), 1, 0), 7, isIndexed: true) with { Collections = writes }]));
            await single.Collections.ReadAsync(new(Key(key), "lines", TextRange.All, IsDescending: true, Limit: 5));
            await single.Collections.CountAsync(Key(key), "lines", ["a"]);
            IndexRange range = new(index.Id, [1], [100]), one = new(index.Id, [7], [7, 0]);
            await single.Indexes.QueryAsync(new(new("account", TextRange.All, [range]) { SortIndex = index.Id }, range), 5, 1_000);
            await single.Indexes.QueryAsync(new(new("account", TextRange.WithPrefix("k1"), [one]) { IsDescending = true }, one), 5, 1_000);
            await single.Indexes.QueryAsync(new(new("account", TextRange.WithPrefix("k2"), [range]), Source: null), 5, 1_000);
        }

        async Task<long> CountRowsAsync()
        {
            // A backend publishes its counters when it has been idle for a second, or when a later transaction ends after that time.
            await Task.Delay(TimeSpan.FromSeconds(1.1));
            await single.ReadAsync(Key("none"));
            await single.ReadAsync(Key("none"));
            return (long)(await Beside.QueryAsync(
                "select sum(coalesce(idx_tup_read, 0))::bigint from pg_stat_user_indexes where schemaname = current_schema()"))!;
        }
    }
}
