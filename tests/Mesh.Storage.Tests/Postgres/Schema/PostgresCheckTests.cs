using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>The check whether requests can store something.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresCheckTests : StoreTest
{
    private readonly PostgresTestDatabase _database;

    public PostgresCheckTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresCheckTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    [StoreFact]
    public async Task ADatabaseThatIsOnlyReadFails()
    {
        await using var replica = new PostgresDatabase(_database.ConnectionString + ";Options=-c default_transaction_read_only=on");
        await replica.ReadAsync(Key("anna"));

        var fault = await Assert.ThrowsAsync<DatabaseException>(() => replica.Archive.PingAsync(default));

        Assert.Equal("PostgreSQL returned an error: cannot execute UPDATE in a read-only transaction (25006)", fault.Message);
    }

    [StoreFact]
    public async Task ADatabaseThatWasMadeAnewIsRefusedAlsoWhenOthersHaveMadeTheTables()
    {
        var anna = await ClaimAsync("anna");
        await CommitAsync(anna, "1");
        await _database.QueryAsync("drop table mesh_state, mesh_message, mesh_reply, mesh_schema, mesh_answer, mesh_origin cascade");

        var empty = await Assert.ThrowsAsync<DatabaseException>(() => Store.Archive.PingAsync(default));
        Assert.Contains("Restore the database from a backup. To start with an empty database instead, stop all nodes", empty.Message, StringComparison.Ordinal);

        await using var restarted = await StateStore.OpenAsync(_database.Connect(), new StoreOptions(), default);
        var other = await Assert.ThrowsAsync<DatabaseException>(() => Store.Archive.PingAsync(default));
        Mentions.All(other.Message, "re-created");
        var claim = Store.ClaimAsync(Key("anna"), default);
        await ReopenAsync(); // so that the first answer is the last
        var refused = await Assert.ThrowsAsync<StoreUnavailableException>(() => claim);
        Assert.Contains(" was re-created", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("suitable host", refused.Message, StringComparison.Ordinal);
        Assert.Equal(0L, await _database.QueryAsync("select count(*) from mesh_state"));
    }

    [StoreFact]
    public async Task CommitsThatWaitForAStandbyFailInTime()
    {
        await using var database = new PostgresDatabase(_database.ConnectionString + ";Options=-c synchronous_commit=on");
        await database.OpenAsync(default); // connects for the check, too
        using var giveUp = new CancellationTokenSource(TimeSpan.FromSeconds(3));

        var fault = await Assert.ThrowsAsync<DatabaseException>(() => database.Archive.PingAsync(giveUp.Token));

        Assert.StartsWith("commits are waiting for a standby that is not responding", fault.Message, StringComparison.Ordinal);
    }

    [StoreFact]
    public async Task Ping_IsCanceledWithoutAStandby_DoesNotBlameOne()
    {
        // The trigger ignores the cancellation, so the check succeeds too late, as it does on a slow disk.
        await _database.QueryAsync("""
            create function stall() returns trigger language plpgsql as $$
            begin loop
              begin perform pg_sleep(60); exception when query_canceled then exit when sqlerrm not like '%statement timeout%'; end;
            end loop; return null; end $$;
            create trigger stall after update on mesh_state execute function stall()
            """);
        using var giveUp = new CancellationTokenSource();
        var ping = Store.Archive.PingAsync(giveUp.Token);
        await Eventually.Async(
            async () => await _database.QueryAsync(
                "select exists (select from pg_stat_activity where wait_event = 'PgSleep' and query like '%mesh_reply%')") is true,
            () => "the check has not started",
            TimeSpan.FromMinutes(1));
        await giveUp.CancelAsync();

        var fault = await Assert.ThrowsAsync<DatabaseException>(() => ping);

        Assert.DoesNotContain("standby", fault.Message, StringComparison.Ordinal);
    }

    [StoreFact]
    public async Task Ping_Succeeds_LeavesNoVisibleData()
    {
        await Store.Archive.PingAsync(default);

        Assert.Equal("0 0 1", await _database.QueryAsync(
            "select (select count(*) from mesh_state) || ' ' || (select count(*) from mesh_message) || ' ' || (select count(*) from mesh_reply)"));
        var period = await Database.RemoveOldRepliesAsync(null);
        await Database.RemoveOldRepliesAsync(period);
        await Database.RemoveOldRepliesAsync(period + 1);
        Assert.Equal(0L, await _database.QueryAsync("select count(*) from mesh_reply"));
    }
}
