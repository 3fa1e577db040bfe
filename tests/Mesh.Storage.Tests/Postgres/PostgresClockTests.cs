using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>A database whose clock people set.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresClockTests : StoreTest
{
    private readonly PostgresTestDatabase _database;

    public PostgresClockTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresClockTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    [StoreFact]
    public async Task ARequestThatIsRepeatedAfterThatChangesNothingMore()
    {
        await _database.QueryAsync("""
            create table clock as select interval '0' as ahead;
            create function now() returns timestamptz stable language sql as 'select pg_catalog.now() + ahead from clock';
            create function clock_timestamp() returns timestamptz language sql as 'select pg_catalog.clock_timestamp() + ahead from clock'
            """);
        var schema = await _database.QueryAsync("select current_schema()::text");
        var database = new PostgresDatabase($"{_database.ConnectionString};Search Path={schema},pg_catalog"); // it finds these functions first
        await using var store = await StateStore.OpenAsync(database, new StoreOptions(), default);
        var request = new StoredReply(Guid.NewGuid(), 0, []);
        var claim = (await store.ClaimAsync(Key("anna"), default)).Claim;
        Assert.Equal(CommitOutcome.Committed, await AddAsync(version: 0));

        foreach (var minutes in new[] { 5, 10, 15 })
        {
            await _database.QueryAsync($"update clock set ahead = interval '{minutes} minutes'");
            await database.RemoveOldRepliesAsync(passed: null); // no node has seen time pass
        }

        Assert.Equal(CommitOutcome.ClaimLost, await AddAsync(version: 1));
        Assert.NotNull(await store.FindReplyAsync(request.Id, default));

        async Task<CommitOutcome> AddAsync(long version) => (await store.CommitAsync(
            new KeyCommit { Before = new(Key("anna"), claim, version), State = Json("1"), Reply = request }, default)).Outcome;
    }
}
