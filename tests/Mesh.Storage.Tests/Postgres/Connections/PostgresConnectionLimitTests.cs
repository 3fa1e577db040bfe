using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Servers that allow few connections.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresConnectionLimitTests : StoreTest
{
    private readonly PostgresTestDatabase _database;
    private readonly string _role = $"role_{Guid.NewGuid():N}";

    public PostgresConnectionLimitTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresConnectionLimitTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    private string Connection => $"{_database.ConnectionString};Username={_role}";

    [StoreFact]
    public async Task WhereTheServerAllowsNoMoreConnectionsRequestsTakeTurns()
    {
        await using var store = await OpenAsRoleAsync();
        await AllowAsync(0); // whoever closes one does not get it back

        var claims = ClaimAsync(store, "abcdef");
        var reads = Task.WhenAll(Enumerable.Range(0, 20).Select(_ => store.FindReplyAsync(Guid.Empty, default)));
        await using (var export = store.Archive.ExportAsync(null, null, long.MaxValue, default).GetAsyncEnumerator())
        {
            await export.MoveNextAsync();
            await Task.WhenAll(claims, reads, ClaimAsync(store, "xyz"));
            await store.Archive.PingAsync(default);
        }

        await ClaimAsync(store, "abc");
        await store.Archive.PingAsync(default);
        Assert.Equal(2L, await CountAsync());
        Assert.Equal(0, store.LostConnections);
    }

    [StoreFact]
    public async Task WhereOthersHaveAllConnectionsButOneRequestsAndTheCheckShareIt()
    {
        await using var store = await OpenAsRoleAsync();
        await AllowAsync(0);
        await Beside.QueryAsync($"select pg_terminate_backend(pid, 30000) from pg_stat_activity where usename = '{_role}' and query ~ 'mesh_collection'");
        Assert.Equal(1L, await CountAsync());

        await ClaimAsync(store, "abc");
        await store.Archive.PingAsync(default);

        Assert.Equal(1L, await CountAsync());
    }

    [StoreFact]
    public async Task WhereThePoolMayHaveOneConnectionRequestsTakeTurns()
    {
        await using var store = await StateStore.OpenAsync(
            new PostgresDatabase($"{_database.ConnectionString};Maximum Pool Size=1"), new StoreOptions(), default);
        Task claims, reads;
        await using (await _database.BlockAsync("lock table mesh_state, mesh_reply"))
        {
            claims = ClaimAsync(store, "abc");
            reads = Task.WhenAll(Enumerable.Range(0, 3).Select(_ => store.FindReplyAsync(Guid.Empty, default)));
        }

        await Task.WhenAll(claims, reads);
        Assert.Equal(0, store.LostConnections);
    }

    [StoreFact]
    public async Task SessionsThatNobodyNeededForLongAreClosed()
    {
        await using var source = NpgsqlDataSource.Create(_database.ConnectionString);
        await using var overdue = new OverdueStatements(TimeSpan.Zero, () => Task.FromResult(true));
        var sessions = new PostgresSessions(
            cancellation => source.OpenConnectionAsync(cancellation).AsTask(), onLost: () => { }, overdue, most: 3, idleLifetime: TimeSpan.Zero);
        var burst = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => sessions.TakeAsync(SessionUse.Statement, default)));

        foreach (var session in burst)
        {
            await session.DisposeAsync();
        }

        Assert.Equal([false, false, true], burst.Select(session => session.IsOpen));
        Assert.Same(burst[2], await sessions.TakeAsync(SessionUse.Statement, default));
    }

    [StoreFact]
    public async Task Share_ClusterGrowsAndShrinks_ClosesConnectionsAndOpensThemAgain()
    {
        await using var store = await OpenAsRoleAsync();
        var limit = store.ConnectionLimit!;
        for (var round = 0; round < 2; round++)
        {
            await limit.UpdateAsync(nodes: 1);
            Task reads;
            await using (await _database.BlockAsync("lock table mesh_state"))
            {
                reads = ListKeysAsync(store, statements: 5);
                await WaitForConnectionsAsync(5 + 1);
            }

            await reads;
            await limit.UpdateAsync(nodes: 1_000);
            await WaitForConnectionsAsync(ConnectionShare.Min);
        }

        Assert.Equal(0, store.LostConnections);
    }

    [StoreFact]
    public async Task SmallestShare_AllSessionsAreInUse_OnlyUrgentStatementsPass()
    {
        await using var source = NpgsqlDataSource.Create(_database.ConnectionString);
        await using var overdue = new OverdueStatements(TimeSpan.Zero, () => Task.FromResult(true));
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var sessions = new PostgresSessions(
            token => source.OpenConnectionAsync(token).AsTask(), onLost: () => { }, overdue, most: 11, TimeSpan.MaxValue);
        sessions.SetShare(2);
        var export = await sessions.TakeAsync(SessionUse.LongOperation, deadline.Token);
        var first = await sessions.TakeAsync(SessionUse.Statement, deadline.Token);
        var second = await sessions.TakeAsync(SessionUse.Statement, deadline.Token);
        var third = sessions.TakeAsync(SessionUse.Statement, deadline.Token);
        await export.DisposeAsync();

        var urgent = await sessions.TakeAsync(SessionUse.Urgent, deadline.Token);
        await urgent.DisposeAsync();

        Assert.False(third.IsCompleted);
        await first.DisposeAsync();
        Assert.Same(first, await third);
        Assert.False(export.IsOpen);
        Assert.False(urgent.IsOpen);
        await first.DisposeAsync();
        await second.DisposeAsync();
        await sessions.ClearAsync();
    }

    /// <summary>A statement may reach its lock timeout, which leaves its connection open.</summary>
    private static async Task ListKeysAsync(StateStore store, int statements) => await Task.WhenAll(
        Enumerable.Range(0, statements).Select(async _ => await Record.ExceptionAsync(() => store.Archive.ListKeysAsync(Key("a"), 1))));

    private async Task WaitForConnectionsAsync(long expected) => await Eventually.Async(
        async () => await CountAsync() is long count && count == expected,
        () => $"the store does not have {expected} connections",
        TimeSpan.FromSeconds(8)); // Npgsql prunes idle connections by itself after 10 s

    private static async Task ClaimAsync(StateStore store, string keys)
    {
        using var giveUp = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        await Task.WhenAll(keys.Select(key => store.ClaimAsync(Key($"{key}"), giveUp.Token)));
    }

    /// <summary>Opens a store with a role of its own. It has two connections: for requests, and for the check.</summary>
    private async Task<StateStore> OpenAsRoleAsync()
    {
        var schema = await Beside.QueryAsync("select current_schema()::text");
        await Beside.QueryAsync(
            $"create role {_role} login; grant all on schema {schema} to {_role}; grant all on all tables in schema {schema} to {_role}");
        return await StateStore.OpenAsync(new PostgresDatabase(Connection), new StoreOptions(), default);
    }

    private Task<object?> AllowAsync(int connections) => Beside.QueryAsync($"alter role {_role} connection limit {connections}");

    private Task<object?> CountAsync() => Beside.QueryAsync($"select count(*) from pg_stat_activity where usename = '{_role}'");
}
