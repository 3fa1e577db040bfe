using System.Diagnostics.CodeAnalysis;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests;

/// <summary>A key's commit in a transaction on a connection of the application.</summary>
[SuppressMessage("Design", "CA1001", Justification = "xUnit calls IAsyncLifetime.DisposeAsync.")]
public abstract class ApplicationTransactionContract : StoreTest, IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly string _lines = $"public.lines_{Guid.NewGuid():N}";
    private readonly NpgsqlConnection _connection;

    private protected ApplicationTransactionContract(TestDatabase database, string applicationConnectionString)
        : base(database) => _connection = new($"{applicationConnectionString};Pooling=false");

    async Task IAsyncLifetime.InitializeAsync()
    {
        await InitializeAsync();
        await Beside.QueryAsync($"create table {_lines} (id int unique deferrable initially deferred)");
        await _connection.OpenAsync();
    }

    async Task IAsyncLifetime.DisposeAsync()
    {
        await _connection.DisposeAsync();
        await DisposeAsync();
    }

    [StoreFact]
    public async Task Commit_WithAMessageAndAReply_StoresThemWithTheRow()
    {
        var reply = new StoredReply(Guid.NewGuid(), 7, [1]);
        await using var transaction = await BeginAndInsertAsync();
        var commit =
            CreateCommit(await ClaimAsync("anna"), transaction) with { Sent = [new(Key("ben"), "deposit", Json("{}"))], Reply = reply };

        var result = await Store.CommitAsync(commit, default);

        Assert.Equal(new CommitResult(CommitOutcome.Committed), result);
        await AssertStoredAsync(state: "1", rows: 1);
        Assert.Equal(1, await Store.CountMailAsync(Key("ben"), 10, default));
        Assert.NotNull(await Store.FindReplyAsync(reply.Id, default));
    }

    [StoreFact]
    public async Task Commit_ConsumesTheSameMessageTwice_StoresOneRow()
    {
        await Store.CommitAsync(new() { Before = await ClaimAsync("ben"), Sent = [new(Key("anna"), "deposit", Json("{}"))] }, default);
        var message = Assert.Single(await TakeBatchAsync(Key("anna")));

        foreach (var expected in new[] { CommitOutcome.Committed, CommitOutcome.ClaimLost })
        {
            await Beside.QueryAsync($"update {_lines} set id = 2"); // the next insert must not violate the unique constraint
            await using var transaction = await BeginAndInsertAsync();
            var commit = CreateCommit(await ClaimAsync("anna"), transaction) with { Consumed = [message.Name] };
            Assert.Equal(expected, (await Store.CommitAsync(commit, default)).Outcome);
        }

        await AssertStoredAsync(state: "1", rows: 1);
    }

    [StoreFact]
    public async Task Commit_ClaimLost_StoresNothing()
    {
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAfterAnotherClaimAsync(new(Patience)));

        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task Commit_ClaimLostWithoutTheGuard_StoresTheRowWithoutTheState()
    {
        await CommitAfterAnotherClaimAsync(new(Patience) { HasGuard = false });

        await AssertStoredAsync(state: null, rows: 1);
    }

    [StoreFact]
    public async Task Commit_StaleVersion_StoresNothing()
    {
        var before = await ClaimAsync("anna");
        await CommitAsync(before, "5");
        await using var transaction = await BeginAndInsertAsync();

        Assert.Equal(CommitOutcome.ClaimLost, (await Store.CommitAsync(CreateCommit(before, transaction), default)).Outcome);

        await AssertStoredAsync(state: "5", rows: 0);
    }

    [StoreFact]
    public async Task Commit_ConnectionLostInTheLastBatch_IsInDoubtAndNotSentAgain()
    {
        Assert.Equal(CommitOutcome.InDoubt, await CommitOnLostConnectionAsync(new(Patience)));

        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task Commit_SentAgainAfterALostConnection_StoresTheStateWithoutTheRow()
    {
        await CommitOnLostConnectionAsync(new(Patience) { SendsOnce = false });

        await AssertStoredAsync(state: "1", rows: 0);
    }

    [StoreFact]
    public async Task Commit_ConnectionLostEarlier_MustRunAgainAndTheConnectionStaysClosed()
    {
        await using var transaction = await BeginAndInsertAsync();
        await TerminateAsync();
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => ExecuteAsync("select 1"));

        await Assert.ThrowsAsync<InvalidOperationException>(_connection.OpenAsync);
        var result = await Store.CommitAsync(CreateCommit(await ClaimAsync("anna"), transaction), default);

        Assert.Equal(ApplicationTransactionState.ConnectionLost, transaction.State);
        Assert.True(result is { Outcome: CommitOutcome.Unavailable, HasLostTransaction: true }, result.ToString());
        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task Commit_DeferredConstraintFails_IsAFailureOfTheMethod()
    {
        await using var transaction = await BeginAndInsertAsync();
        await ExecuteAsync($"insert into {_lines} values (1)");

        var result = await Store.CommitAsync(CreateCommit(await ClaimAsync("anna"), transaction), default);

        Assert.Equal(CommitOutcome.Refused, result.Outcome);
        Assert.Equal(PostgresErrorCodes.UniqueViolation, Assert.IsType<PostgresException>(result.MethodFailure?.InnerException).SqlState);
        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task Commit_AfterAFailedStatement_IsAFailureOfTheMethod()
    {
        await using var transaction = await BeginAndInsertAsync();
        await Assert.ThrowsAsync<PostgresException>(() => ExecuteAsync("select 1 / 0"));

        var result = await Store.CommitAsync(CreateCommit(await ClaimAsync("anna"), transaction), default);

        Mentions.All(result.MethodFailure?.Message, "account/anna", "savepoint");
        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task ApplicationCommits_Fails_AndStoresNothing()
    {
        await using var transaction = await BeginAndInsertAsync();

        var error = await Assert.ThrowsAsync<PostgresException>(() => transaction.Transaction.CommitAsync());

        Mentions.All(error.MessageText, "Cannot commit", "Mesh");
        Assert.Equal(ApplicationTransactionState.EndedByApplication, transaction.State);
        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task Commit_ApplicationRolledBackAndBeganAgain_StoresNothing()
    {
        await using var transaction = await BeginAndInsertAsync();
        await ExecuteAsync($"rollback; begin; insert into {_lines} values (2)");

        var result = await Store.CommitAsync(CreateCommit(await ClaimAsync("anna"), transaction), default);

        Mentions.All(result.MethodFailure?.Message, "ended the transaction");
        await AssertStoredAsync(state: null, rows: 0);
    }

    [StoreFact]
    public async Task MeshSettings_DuringAndAfterTheTransaction_DoNotReachTheApplication()
    {
        const string Settings = "current_setting('enable_seqscan') || current_setting('enable_hashjoin') || current_setting('search_path')";
        var expected = await ExecuteAsync($"select {Settings}");
        await Beside.QueryAsync($"""
            create table {_lines}_seen (settings text);
            create function {_lines}_record() returns trigger language plpgsql as $$
              begin insert into {_lines}_seen select {Settings}; return null; end $$;
            create constraint trigger record after insert on {_lines} initially deferred for each row execute function {_lines}_record()
            """);

        await using (var transaction = await BeginAndInsertAsync())
        {
            Assert.Equal(expected, await ExecuteAsync($"select {Settings}"));
            await Store.CommitAsync(CreateCommit(await ClaimAsync("anna"), transaction), default);
        }

        Assert.Equal(expected, await ExecuteAsync($"select settings from {_lines}_seen"));
        Assert.Equal(expected, await ExecuteAsync($"select {Settings}"));
        Assert.Equal("0", await ExecuteAsync("show idle_in_transaction_session_timeout"));
    }

    [StoreFact]
    public async Task IdleTransaction_AfterItsTimeLeft_ReleasesItsLocks()
    {
        await using var transaction = await BeginAndInsertAsync(new(TimeSpan.FromSeconds(3))); // also limits the pause before the insert

        await Beside.QueryAsync($"insert into {_lines} values (1)"); // waits for the lock of the other row with that id

        await AssertStoredAsync(state: null, rows: 1);
    }

    [StoreFact]
    public async Task Dispose_WithoutACommit_RollsBack()
    {
        var transaction = await BeginAndInsertAsync();
        Assert.True(Store.IsBusy);

        await transaction.DisposeAsync();

        Assert.False(Store.ApplicationTables!.IsBusy);
        Assert.Equal(0L, await ExecuteAsync($"select count(*) from {_lines}"));
    }

    [StoreFact]
    public async Task Begin_OnAnotherDatabase_IsRefused()
    {
        var settings = new NpgsqlConnectionStringBuilder(_connection.ConnectionString) { Database = "template1", Port = 5432 };
        await using var other = new NpgsqlConnection(settings.ConnectionString);
        await other.OpenAsync();

        var refusal =
            await Assert.ThrowsAsync<StoreRefusedException>(() => Store.ApplicationTables!.BeginAsync(other, new(Patience), default));

        Mentions.All(refusal.Message, "template1", Store.Id!.Name);
    }

    private static KeyCommit CreateCommit(KeyVersion before, IApplicationTransaction transaction) =>
        new() { Before = before, State = Json("1"), Transaction = transaction };

    private async Task<CommitOutcome> CommitAfterAnotherClaimAsync(ApplicationTransactionOptions options)
    {
        var before = await ClaimAsync("anna");
        await using var transaction = await BeginAndInsertAsync(options);
        await ClaimAsync("anna"); // does not wait, because the open transaction has no lock on the key
        return (await Store.CommitAsync(CreateCommit(before, transaction), default)).Outcome;
    }

    private async Task<CommitOutcome> CommitOnLostConnectionAsync(ApplicationTransactionOptions options)
    {
        var before = await ClaimAsync("anna");
        await using var transaction = await BeginAndInsertAsync(options);
        await TerminateAsync();
        return (await Store.CommitAsync(CreateCommit(before, transaction), default)).Outcome;
    }

    private async Task<IApplicationTransaction> BeginAndInsertAsync(ApplicationTransactionOptions? options = null)
    {
        var transaction = await Store.ApplicationTables!.BeginAsync(_connection, options ?? new(Patience), default);
        await ExecuteAsync($"insert into {_lines} values (1)");
        return transaction;
    }

    private async Task TerminateAsync()
    {
        var process = await ExecuteAsync("select pg_backend_pid()");
        await Eventually.Async(
            async () => await Beside.QueryAsync($"select pg_terminate_backend(pid) from pg_stat_activity where pid = {process}") is null,
            () => "the backend is still running",
            Patience);
    }

    private async Task<object?> ExecuteAsync(string sql)
    {
        await using var command = new NpgsqlCommand(sql, _connection);
        return await command.ExecuteScalarAsync();
    }

    private async Task AssertStoredAsync(string? state, long rows) =>
        Assert.Equal((state, rows), (await ReadAsync("anna"), (long)(await Beside.QueryAsync($"select count(*) from {_lines}"))!));
}
