using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Connections that are cut, and rows that somebody else locks.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresConnectionTests : StoreTest
{
    private readonly PostgresTestDatabase _database;

    public PostgresConnectionTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresConnectionTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    [StoreFact]
    public async Task ACommitWhoseConnectionIsCutBeforeItTookPlaceIsTriedAgain()
    {
        var anna = await ClaimAsync("anna");
        Task<CommitOutcome> commit;
        await using (await Beside.BlockAsync())
        {
            commit = CommitAsync(anna, "1");
            await CutAsync("Lock");
        }

        Assert.Equal(CommitOutcome.Committed, await commit);
        Assert.Equal("1: 1", await VersionAndStateAsync());
        Assert.Equal(1, Store.LostConnections);
    }

    [StoreFact]
    public async Task IsBusy_StatementOutsideTheQueuesIsWaiting_IsTrueUntilItsAnswer()
    {
        Task read;
        await using (await _database.BlockAsync("lock table mesh_message"))
        {
            read = Store.Work!.ReadAsync([1]);
            Assert.True(Store.IsBusy);
        }

        await read;
        Assert.False(Store.IsBusy);
    }

    [StoreFact]
    public async Task ACutCommitIsInDoubtIfItsCallerCanWaitNoLonger()
    {
        var anna = await ClaimAsync("anna");
        using var deadline = new CancellationTokenSource();
        await using (await Beside.BlockAsync())
        {
            var commit = CommitAsync(anna, "1", deadline.Token);
            await deadline.CancelAsync();
            await CutAsync("Lock");

            Assert.Equal(CommitOutcome.InDoubt, await commit);
        }

        Assert.Null((await Store.ClaimAsync(Key("anna"), default)).Stored.State);
    }

    [StoreFact]
    public async Task AnOutageIsCountedOnceItIsOver()
    {
        var role = $"role_{Guid.NewGuid():N}";
        await Beside.QueryAsync($"create role {role} superuser login");
        await using var database = new PostgresDatabase($"{_database.ConnectionString};Username={role}");
        await database.ReadAsync(Key("anna"));

        await Beside.QueryAsync($"alter role {role} nologin");
        await Beside.QueryAsync($"select pg_terminate_backend(pid, 30000) from pg_stat_activity where usename = '{role}'");
        for (var attempt = 0; attempt < 3; attempt++)
        {
            await Assert.ThrowsAsync<DatabaseException>(() => database.ReadAsync(Key("anna")));
            Assert.Equal(0, database.LostConnections);
        }

        await Beside.QueryAsync($"alter role {role} login");
        await database.ReadAsync(Key("anna"));
        await database.ReadAsync(Key("anna"));
        Assert.Equal(1, database.LostConnections);
    }

    [StoreFact]
    public Task AConnectionThatWasLostWhileIdleIsCountedByTheNextRead() => CutIdleAsync(database => database.ReadAsync(Key("anna")));

    [StoreFact]
    public Task Connection_LostWhileIdle_IsCountedByTheNextPing() => CutIdleAsync(database => database.Archive!.PingAsync(default));

    [StoreFact]
    public async Task AConnectionThatIsLostJustAfterItWasTakenIsALostOne()
    {
        await using var connections = new PostgresConnections($"{_database.ConnectionString};Maximum Pool Size=1");
        var session = await connections.OpenAsync(default);
        await session.DisposeAsync(); // it is the only one, so the statement gets it

        // Npgsql's keepalive closes a connection on a thread of its own, at any moment.
        var fault = await Assert.ThrowsAsync<DatabaseException>(
            () => connections.RunAsync("select 1", _ => session.Connection.Close(), rows => rows.ReadAsync()));

        Assert.Equal(DatabaseFault.InDoubt, fault.Fault);
        Assert.True(await connections.RunAsync("select 1", _ => { }, rows => rows.ReadAsync()));
        Assert.Equal(1, connections.Lost);
    }

    [StoreFact]
    public async Task ReadsLeaveConnectionsToClaimsAndCommits()
    {
        var name = $"reads_{Guid.NewGuid():N}";
        await using var store = await StateStore.OpenAsync(
            new PostgresDatabase($"{_database.ConnectionString};Application Name={name}"), new StoreOptions(), default);
        using var deadline = new CancellationTokenSource();
        Task<StoredReply?>[] reads;
        await using (await _database.BlockAsync("lock table mesh_reply"))
        {
            reads = [.. Enumerable.Range(0, 20).Select(_ => store.FindReplyAsync(Guid.Empty, default))];
            var late = store.FindReplyAsync(Guid.Empty, deadline.Token);

            await deadline.CancelAsync();

            await Assert.ThrowsAsync<StoreUnavailableException>(() => late);
        }

        Assert.All(await Task.WhenAll(reads), reply => Assert.Null(reply));
        Assert.Equal(2L + 1, await Beside.QueryAsync($"select count(*) from pg_stat_activity where application_name = '{name}'")); // one is for the check
    }

    [StoreFact]
    public async Task ALockedRowHoldsUpNobodyElse()
    {
        var keys = await Task.WhenAll(Enumerable.Range(0, 20).Select(number => ClaimAsync($"{number}")));
        Task<CommitOutcome>[] commits;
        await using (await _database.BlockAsync("select from mesh_state where key = '7' for update"))
        {
            commits = [.. keys.Select(key => CommitAsync(key, "1"))];

            Assert.All(await Task.WhenAll(commits.Where((_, key) => key != 7)), outcome => Assert.Equal(CommitOutcome.Committed, outcome));
            Assert.False(commits[7].IsCompleted);
        }

        Assert.Equal(CommitOutcome.Committed, await commits[7]);
    }

    [StoreFact]
    public async Task GroupsThatShareKeysDeadlockOnlyIfTheyAreNotSorted()
    {
        Assert.Equal(0, await DeadlocksAsync("abc", "ac"));
        Assert.Equal(1, await DeadlocksAsync("abc", "ca"));
    }

    /// <summary>Returns how many of two groups fail, of which the first holds key a and waits for b when the second begins.</summary>
    private async Task<int> DeadlocksAsync(string first, string second)
    {
        var name = $"groups_{Guid.NewGuid():N}";
        await using var database = new PostgresDatabase($"{_database.ConnectionString};Application Name={name}");
        var claimed = (await Task.WhenAll("abc".Select(key => ClaimAsync($"{key}")))).ToDictionary(version => version.Key.Key[0]);
        var groups = new List<Task<bool>>();
        await using (await _database.BlockAsync("select from mesh_state where key = 'b' for update"))
        {
            foreach (var group in new[] { first, second })
            {
                groups.Add(IsDeadlockedAsync(database, group.Select(key => claimed[key])));
                await Eventually.Async(
                    async () => await Beside.QueryAsync(
                        $"select count(*) from pg_stat_activity where application_name = '{name}' and wait_event_type = 'Lock'") is long waiting
                        && waiting == groups.Count,
                    () => $"{groups.Count} groups do not wait",
                    TimeSpan.FromSeconds(30));
            }
        }

        return (await Task.WhenAll(groups)).Count(isDeadlocked => isDeadlocked);
    }

    private static async Task<bool> IsDeadlockedAsync(PostgresDatabase database, IEnumerable<KeyVersion> keys)
    {
        try
        {
            await database.CommitAsync([.. keys.Select(key => new KeyCommit { Before = key, State = Json("1") })]);
            return false;
        }
        catch (DatabaseException failure) when (failure.Message.Contains("40P01", StringComparison.Ordinal))
        {
            return true;
        }
    }

    /// <summary>Ends a connection between two uses, and lets Npgsql's keepalive find that out.</summary>
    private async Task CutIdleAsync(Func<PostgresDatabase, Task> use)
    {
        var name = $"idle_{Guid.NewGuid():N}";
        await using var database = new PostgresDatabase($"{_database.ConnectionString};Application Name={name};Keepalive=1");
        await use(database);
        await Beside.QueryAsync($"select pg_terminate_backend(pid, 30000) from pg_stat_activity where application_name = '{name}'");
        await Task.Delay(TimeSpan.FromSeconds(1.5)); // Npgsql has no event for it; if it is late, the statement finds out

        await Record.ExceptionAsync(() => use(database));
        await use(database);

        Assert.Equal(1, database.LostConnections);
    }

    /// <summary>Ends the store's connection that waits for something.</summary>
    private Task CutAsync(string waitsFor) => Eventually.Async(
        async () => await Beside.QueryAsync(
            $"select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'mesh' and wait_event_type = '{waitsFor}'") is true,
        () => $"no connection waits for {waitsFor}",
        TimeSpan.FromSeconds(30));

    private async Task<string> VersionAndStateAsync()
    {
        var stored = await Store.ReadAsync(Key("anna"), default);
        return $"{stored.Version}: {Text(stored.State)}";
    }
}
