using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

[Collection(PostgresTests.Name)]
public sealed class PostgresOpeningTests(PostgresServer server) : IAsyncLifetime, IAsyncDisposable
{
    private readonly PostgresTestDatabase _database = new(server);

    public Task InitializeAsync() => PostgresServer.Missing is null ? _database.PrepareAsync() : Task.CompletedTask;

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    Task IAsyncLifetime.DisposeAsync() => DisposeAsync().AsTask();

    [StoreFact]
    public async Task NodesThatStartTogetherMakeTheTablesOnce()
    {
        var stores = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => OpenAsync(_database.ConnectionString)));

        Assert.Equal($"1 {PostgresSchema.Version}", await _database.QueryAsync("select count(*) || ' ' || max(version) from mesh_schema"));
        await Task.WhenAll(stores.Select(store => store.DisposeAsync().AsTask()));
    }

    [StoreFact]
    public async Task Open_AnotherNodeCreatesTheTablesWhileThisOneWaits_FindsThem()
    {
        await using var other = new NpgsqlConnection($"{_database.ConnectionString};Pooling=false");
        await other.OpenAsync();
        await PostgresMigration.ExecuteAsync(other, $"begin; {PostgresSchema.Script()} select pg_advisory_xact_lock({PostgresMigration.Lock})");
        await using var database = new PostgresDatabase(_database.ConnectionString);

        var opening = OpenAfterLockTimeoutsAsync();
        await Eventually.Async(
            async () => await _database.QueryAsync("select exists (select from pg_locks where locktype = 'advisory' and not granted)") is true,
            () => "the node does not wait for the lock",
            TimeSpan.FromMinutes(1));
        await PostgresMigration.ExecuteAsync(other, "commit");
        await opening;

        Assert.Equal(await _database.QueryAsync("select id from mesh_schema"), database.Id?.Id);

        async Task OpenAfterLockTimeoutsAsync()
        {
            try
            {
                await database.OpenAsync(default);
            }
            catch (DatabaseException failure) when (failure.InnerException is PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable })
            {
                await OpenAfterLockTimeoutsAsync(); // the machine is slow
            }
        }
    }

    [StoreFact]
    public async Task Open_SchemaIsMissing_NamesTheSchemaAndNoSetting()
    {
        var missing = await FailToOpenAsync($"{_database.ConnectionString};Search Path=jobs");

        Mentions.All(missing.Message, "search path (jobs)", "Create the schema");
        Assert.DoesNotContain("mesh.state", missing.Message, StringComparison.Ordinal);
    }

    [StoreFact]
    public async Task TablesOfALaterVersionAreRefusedOnlyIfTheySaySo()
    {
        var later = PostgresSchema.Version + 1;
        await (await OpenAsync(_database.ConnectionString)).DisposeAsync();
        await _database.QueryAsync($"update mesh_schema set version = {later}");
        await (await OpenAsync(_database.ConnectionString)).DisposeAsync();
        Assert.Equal(later, await _database.QueryAsync("select version from mesh_schema"));

        await _database.QueryAsync($"update mesh_schema set oldest = {later}");

        var refused = await Assert.ThrowsAsync<StoreRefusedException>(() => OpenAsync(_database.ConnectionString));

        Mentions.All(
            refused.Message,
            "database postgres",
            $"version {later}",
            $"{later} or later",
            "This release",
            $"version {PostgresSchema.Version}",
            "Upgrade Mesh");
    }

    [StoreFact]
    public async Task ANodeThatMayNotCreateTablesUsesThoseOfTheScript()
    {
        var node = $"node_{Guid.NewGuid():N}";
        var connection = new NpgsqlConnectionStringBuilder(_database.ConnectionString) { Username = node };
        await _database.QueryAsync($"create role {node} login; grant usage on schema {connection.SearchPath} to {node}");

        var missing = await FailToOpenAsync(connection.ConnectionString);
        Assert.Contains("permission denied for schema", missing.Message, StringComparison.Ordinal);
        Assert.Contains("Mesh.Node --state-schema", missing.Message, StringComparison.Ordinal);

        var script = PostgresSchema.Script();
        var grant = string.Join(' ', script.Split('\n').SkipWhile(line => !line.Contains("grant", StringComparison.Ordinal)).Take(5)
            .Select(line => line.TrimStart('-', ' '))).Replace("ROLE", node, StringComparison.Ordinal);
        await _database.QueryAsync(script);
        await _database.QueryAsync(grant);

        await using var store = await OpenAsync(connection.ConnectionString);
        var key = new DurableKey("account", "anna");
        var claimed = await store.ClaimAsync(key, default);
        var result = await store.CommitAsync(
            new KeyCommit
            {
                Before = new KeyVersion(key, claimed.Claim, 0),
                Sent = [new OutgoingMessage(key, "deposit", "1"u8.ToArray())],
                Reply = new StoredReply(Guid.Empty, 0, []),
            },
            default);
        Assert.Equal(CommitOutcome.Committed, result.Outcome);
        await using var database = new PostgresDatabase(connection.ConnectionString);
        await database.RemoveOldRepliesAsync(0);
        await database.RemoveOldRepliesAsync(1);
        Assert.Null(await store.FindReplyAsync(Guid.Empty, default));
        await store.Indexes.Tables.RegisterAsync("account", [new("cents", "number")], DateTimeOffset.UnixEpoch);
        Assert.Single(await store.Indexes.Tables.ListAsync("account"));

        // A role with the grants of an earlier release can do everything that it could do before.
        await _database.QueryAsync($"revoke all on {PostgresCollectionSchema.Tables} from {node}");
        await using var restricted = await OpenAsync(connection.ConnectionString);
        Assert.Contains("--state-schema", restricted.CollectionTablesError, StringComparison.Ordinal);
        var before = new KeyVersion(key, claimed.Claim, 1);
        Assert.Equal(CommitOutcome.Committed, (await restricted.CommitAsync(new() { Before = before, State = "1"u8.ToArray() }, default)).Outcome);
        await restricted.ReleaseAsync(before, default);
    }

    [StoreFact]
    public async Task TheScriptBringsTablesOfAnyVersionUpToDate()
    {
        foreach (var from in Enumerable.Range(0, PostgresSchema.Version + 1))
        {
            await using var database = new PostgresTestDatabase(server);
            await database.PrepareAsync();
            await database.QueryAsync(from == 0 ? "select 1" : PostgresSchema.Statements(0, from));

            await database.QueryAsync(PostgresSchema.Script());

            Assert.Equal(
                $"{PostgresSchema.Version}: mesh_message_aside mesh_message_due mesh_message_failed mesh_message_job mesh_message_leased "
                + "mesh_message_name mesh_message_new mesh_message_ready mesh_state_due mesh_state_wake",
                await database.QueryAsync("""
                    select version || ': ' || (select string_agg(indexname, ' ' order by indexname) from pg_indexes
                      where schemaname = current_schema() and indexname ~ 'mesh_(message|state)_' and indexname !~ 'pkey') from mesh_schema
                    """));
        }
    }

    [StoreFact]
    public async Task ADatabaseThatIsMadeLaterIsAwaitedAndNamedMeanwhile()
    {
        var name = $"late_{Guid.NewGuid():N}";
        var late = new NpgsqlConnectionStringBuilder(_database.ConnectionString) { Database = name, SearchPath = null };
        var missing = await FailToOpenAsync(late.ConnectionString);
        Assert.Equal($"PostgreSQL returned an error: database \"{name}\" does not exist. Check the connection string.", missing.Message);

        var opening = OpenAsync(late.ConnectionString);
        await _database.QueryAsync($"create database {name}");

        await using var store = await opening;
        await store.Archive.PingAsync(default);
    }

    [StoreFact]
    public async Task AServerThatCannotBeReachedIsAwaitedUntilTheDeadline()
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));

        var failure = await Assert.ThrowsAsync<StoreUnavailableException>(() => OpenAsync("Host=/nowhere", deadline.Token));

        Assert.StartsWith("PostgreSQL is unreachable: ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AServerWhoseNameIsUnknownMayBeReachedLater()
    {
        await using var database = new PostgresDatabase("Host=mesh.invalid");

        var opening = await Assert.ThrowsAsync<DatabaseException>(() => database.OpenAsync(default));
        var reading = await Assert.ThrowsAsync<DatabaseException>(() => database.FindReplyAsync(Guid.Empty));

        Assert.Equal((DatabaseFault.NotReached, DatabaseFault.NotReached), (opening.Fault, reading.Fault));
    }

    [Theory]
    [InlineData("jdbc:postgresql://mesh:secret@db/mesh?sslmode=require")]
    [InlineData("Host=db;Password=secret;Prot=5432")]
    [InlineData("Host=db;Password=secret;Port=secret")]
    public void WhatIsNoConnectionStringIsRefusedAndNotRepeated(string text)
    {
        var refused = Assert.Throws<StoreRefusedException>(() => new PostgresDatabase(text));

        Assert.StartsWith("The store's connection string is not a valid Npgsql connection string", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refused.ToString(), StringComparison.Ordinal);
    }

    private static Task<StateStore> OpenAsync(string connectionString, CancellationToken giveUp = default) =>
        StateStore.OpenAsync(new PostgresDatabase(connectionString), new StoreOptions(), giveUp);

    /// <summary>Gives up when the first try has failed, however long that takes.</summary>
    private static async Task<StoreUnavailableException> FailToOpenAsync(string connectionString)
    {
        using var giveUp = new CancellationTokenSource();
        var options = new StoreOptions { Clock = new PauseListener(giveUp.Cancel) };
        return await Assert.ThrowsAsync<StoreUnavailableException>(
            () => StateStore.OpenAsync(new PostgresDatabase(connectionString), options, giveUp.Token));
    }

    /// <summary>A clock that signals the start of each pause.</summary>
    private sealed class PauseListener(Action paused) : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            paused();
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
