using System.Globalization;
using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Tables of an earlier version that get another one while nodes write them.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresUpgradeTests(PostgresServer server) : IAsyncLifetime, IAsyncDisposable
{
    private const string IsWhole = "select indisvalid from pg_index where indexrelid = 'mesh_state_due'::regclass";

    private readonly PostgresTestDatabase _database = new(server) { MadeBy = "0.6.0" };

    public Task InitializeAsync() => PostgresServer.Missing is null ? _database.PrepareAsync() : Task.CompletedTask;

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [StoreFact]
    public async Task AnIndexTakesAsLongAsItTakesAndOthersWriteMeanwhile()
    {
        await using (await _database.BlockAsync("update mesh_state set wake = now()")) // the index waits for this writer
        {
            using var patience = new CancellationTokenSource();
            var opening = OpenAsync(giveUp: patience.Token);
            await Eventually.Async(
                async () => await _database.QueryAsync(
                    "select exists (select from pg_stat_activity where query ~ 'create index' and wait_event_type = 'Lock')") is true,
                () => "no index is being made",
                TimeSpan.FromSeconds(30));

            await _database.QueryAsync("set lock_timeout = '100ms'; insert into mesh_state (service, key, claim) values ('cart', 'new', 0)");
            await patience.CancelAsync();
            var failure = await Assert.ThrowsAsync<StoreUnavailableException>(() => opening);
            Assert.Contains("indexes on large tables are being built", failure.Message, StringComparison.Ordinal);
            Assert.Equal(1, await _database.QueryAsync("select version from mesh_schema"));
        }

        await (await OpenAsync()).DisposeAsync();

        Assert.Equal(PostgresSchema.Version, await _database.QueryAsync("select version from mesh_schema"));
        Assert.Equal(true, await _database.QueryAsync(IsWhole));
    }

    [StoreFact]
    public async Task AnIndexThatWasLeftUnfinishedIsMadeAgain()
    {
        await _database.QueryAsync($"{PostgresSchema.IndexesSince(1).Single(index => index.Name == "mesh_state_due").Create(concurrently: false)}");
        await _database.QueryAsync("update pg_index set indisvalid = false where indexrelid = 'mesh_state_due'::regclass");

        await (await OpenAsync()).DisposeAsync();

        Assert.Equal(true, await _database.QueryAsync(IsWhole));
    }

    [StoreFact]
    public async Task NodesThatStartTogetherUpdateTheTablesOnce()
    {
        var stores = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => OpenAsync()));

        Assert.Single(stores.Select(store => store.Id).Distinct());
        await Task.WhenAll(stores.Select(store => store.DisposeAsync().AsTask()));
    }

    [StoreFact]
    public async Task ATransactionThatLastsLongKeepsNobodyFromWritingBehindTheUpdate()
    {
        foreach (var index in PostgresSchema.IndexesSince(1))
        {
            await _database.QueryAsync(index.Create(concurrently: false));
        }

        await using (await _database.BlockAsync("select from mesh_message")) // as a backup has it
        {
            using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(2));
            var opening = OpenAsync(giveUp: patience.Token);
            for (var number = 0; !opening.IsCompleted; number++)
            {
                await _database.QueryAsync(string.Create(
                    CultureInfo.InvariantCulture,
                    $"set lock_timeout = '1s'; insert into mesh_message (service, key, method, body) values ('cart', 'k{number}', 'add', '1')"));
            }

            await Assert.ThrowsAsync<StoreUnavailableException>(() => opening);
        }

        await (await OpenAsync()).DisposeAsync();
    }

    [StoreFact]
    public async Task Role_WithAccessToExistingTables_CanUseTheAddedTables()
    {
        var node = $"node_{Guid.NewGuid():N}";
        var connection = new NpgsqlConnectionStringBuilder(_database.ConnectionString) { Username = node };
        await _database.QueryAsync($"""
            create role {node} login; grant usage on schema {connection.SearchPath} to {node};
            grant select, insert, update, delete, truncate on all tables in schema {connection.SearchPath} to {node}
            """);

        await _database.QueryAsync(PostgresSchema.Script());

        await using var store = await OpenAsync(connectionString: connection.ConnectionString);
        var anna = new DurableKey("cart", "anna");
        var claimed = await store.ClaimAsync(anna, default);
        var reply = new StoredReply(Guid.NewGuid(), 0, []) { Origin = new CallOrigin(1, Guid.NewGuid()) };
        var commit = new KeyCommit { Before = new(anna, claimed.Claim, claimed.Stored.Version), Reply = reply };
        Assert.Equal(new CommitResult(CommitOutcome.Committed), await store.CommitAsync(commit, default));
        await store.NoteReminderAsync(Guid.NewGuid(), anna, "x", default);
    }

    [StoreFact]
    public async Task Role_WithReadOnlyAccess_CanOnlyReadTheAddedTables()
    {
        var reader = $"reader_{Guid.NewGuid():N}";
        await _database.QueryAsync($"create role {reader}; grant select on mesh_state to {reader}");

        await _database.QueryAsync(PostgresSchema.Script());

        Assert.Equal(true, await _database.QueryAsync($"select has_table_privilege('{reader}', 'mesh_answer', 'select')"));
        Assert.Equal(false, await _database.QueryAsync($"select has_table_privilege('{reader}', 'mesh_answer', 'insert, update, delete, truncate')"));
    }

    private Task<StateStore> OpenAsync(string? connectionString = null, CancellationToken giveUp = default) =>
        StateStore.OpenAsync(new PostgresDatabase(connectionString ?? _database.ConnectionString), new StoreOptions(), giveUp);
}
