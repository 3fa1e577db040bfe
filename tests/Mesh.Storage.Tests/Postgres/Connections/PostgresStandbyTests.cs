using Mesh.Storage.Postgres;
using Mesh.Storage.Tests.Support;
using Npgsql;

namespace Mesh.Storage.Tests.Postgres;

/// <summary>Commits that wait for a standby, which is away.</summary>
[Collection(PostgresTests.Name)]
public sealed class PostgresStandbyTests : StoreTest, IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly PostgresTestDatabase _database;

    public PostgresStandbyTests(PostgresServer server)
        : this(new PostgresTestDatabase(server))
    {
    }

    private PostgresStandbyTests(PostgresTestDatabase database)
        : base(database) => _database = database;

    async Task IAsyncLifetime.DisposeAsync()
    {
        if (PostgresServer.Missing is null)
        {
            await FollowAsync("nobody");
        }

        await DisposeAsync();
    }

    [StoreFact]
    public async Task ReadInGroup_CommitsWaitForAStandby_ReturnsNoStateAndDoesNotWait()
    {
        await CommitAsync(await ClaimAsync("anna"), "1");
        await using var store = await OpenSafeAsync();

        Assert.Equal(new(RowReadOutcome.SynchronousStandby), await store.ReadInGroupAsync(Key("anna"), default).WaitAsync(Patience));
        Assert.Equal(new(RowReadOutcome.SynchronousStandby), await store.ReadInGroupAsync(Key("ben"), default).WaitAsync(Patience));
    }

    [StoreFact]
    public async Task ACommitThatWaitsForAStandbyIsNeverCancelled()
    {
        await using var store = await OpenSafeAsync("Command Timeout=1");
        var commit = CommitAsync(store, await ClaimAsync("anna"));

        await WaitAsync("state_change < clock_timestamp() - interval '4 s'");

        Assert.False(commit.IsCompleted);
        Assert.Null(await ReadAsync("anna"));
        await GiveUpStandbyAsync();
        Assert.Equal(CommitOutcome.Committed, (await commit).Outcome);
    }

    [StoreFact]
    public async Task Send_DuplicateOfAnUnconfirmedSend_WaitsForTheStandby()
    {
        InboxItem[] items = [new(Guid.NewGuid(), TimeSpan.FromDays(1), [new(Key("anna"), "add", Json("1"))])];
        await using var store = await OpenSafeAsync();
        await Store.SendAsync(items, default); // visible, although no standby has it

        var duplicate = store.SendAsync(items, default);
        await WaitAsync("true");

        Assert.False(duplicate.IsCompleted);
        await GiveUpStandbyAsync();
        Assert.Equal((CommitOutcome.Committed, 0), ((await duplicate).Outcome, (await duplicate).Stored.Count));
    }

    [StoreFact]
    public async Task Commit_StandbyDoesNotConfirm_IsInDoubtAtTheDeadline()
    {
        await using var store = await OpenSafeAsync();
        using var deadline = new CancellationTokenSource();
        var commit = CommitAsync(store, await ClaimAsync("anna"), deadline.Token);
        await WaitAsync("true");

        await deadline.CancelAsync();

        Assert.Equal(new CommitResult(CommitOutcome.InDoubt, "Failed to store account/anna: the store has not answered yet."), await commit);
        await GiveUpStandbyAsync();
        Assert.Equal("1", Text((await store.ClaimAsync(Key("anna"), default)).Stored.State));
    }

    [StoreFact]
    public async Task WhatAnAdministratorLetsGoIsNeitherAcknowledgedNorShownBeforeAStandbyHasIt()
    {
        await using var store = await OpenSafeAsync();
        using var deadline = new CancellationTokenSource();
        var commit = CommitAsync(store, await ClaimAsync("anna"), deadline.Token);
        await WaitAsync("pg_cancel_backend(pid)");
        await Eventually.Async(async () => await ReadAsync("anna") == "1", () => "nothing is stored", Patience); // here, and nowhere else

        await Assert.ThrowsAsync<StoreUnavailableException>(() => WithinAsync(giveUp => store.ReadAsync(Key("anna"), giveUp)));
        await Assert.ThrowsAsync<StoreUnavailableException>(() => WithinAsync(giveUp => store.ClaimAsync(Key("anna"), giveUp)));
        Assert.False(commit.IsCompleted);
        await deadline.CancelAsync();
        Assert.Equal(CommitOutcome.InDoubt, (await commit).Outcome);

        await GiveUpStandbyAsync();
        Assert.Equal("1", Text((await store.ReadAsync(Key("anna"), default)).State));
    }

    [StoreFact]
    public async Task ACommitThatTookPlaceWhenItsConnectionWasCutIsNotDoneAgain()
    {
        await using var store = await OpenSafeAsync();
        var commit = CommitAsync(store, await ClaimAsync("anna"));
        await WaitAsync("pg_terminate_backend(pid)");
        await Eventually.Async(async () => await ReadAsync("anna") == "1", () => "nothing is stored", Patience);
        Assert.False(commit.IsCompleted);

        await GiveUpStandbyAsync();

        Assert.Equal(CommitOutcome.Committed, (await commit).Outcome);
        Assert.Equal(1, (await store.ReadAsync(Key("anna"), default)).Version);
        Assert.Equal(1, store.LostConnections);
    }

    [StoreFact]
    public async Task TableCommit_StandbyDoesNotConfirm_IsInDoubtAndNotCancelled()
    {
        await using var store = await OpenSafeAsync("Command Timeout=1");
        await using var connection = await ConnectSafeAsync("Command Timeout=2"); // also limits the start of the transaction
        await using var transaction = await store.ApplicationTables!.BeginAsync(connection, new(Patience), default);
        using var deadline = new CancellationTokenSource();
        var commit =
            store.CommitAsync(new() { Before = await ClaimAsync("anna"), State = Json("1"), Transaction = transaction }, deadline.Token);
        await WaitAsync("true");

        await deadline.CancelAsync();

        Assert.Equal(CommitOutcome.InDoubt, (await commit).Outcome);
        await WaitAsync("state_change < clock_timestamp() - interval '3 s'");
        Assert.Null(await ReadAsync("anna"));
        await GiveUpStandbyAsync();
        Assert.Equal("1", Text((await store.ClaimAsync(Key("anna"), default)).Stored.State));
    }

    [StoreFact]
    public async Task TableCommit_ServerEndsTheWaitForTheStandby_IsInDoubt()
    {
        await using var connection = await ConnectSafeAsync();
        await using var transaction = await Store.ApplicationTables!.BeginAsync(connection, new(Patience), default);
        var commit = Store.CommitAsync(new() { Before = await ClaimAsync("anna"), State = Json("1"), Transaction = transaction }, default);

        await WaitAsync("pg_cancel_backend(pid)");

        Assert.Equal(CommitOutcome.InDoubt, (await commit).Outcome);
    }

    private async Task<NpgsqlConnection> ConnectSafeAsync(string settings = "")
    {
        var connection = new NpgsqlConnection($"{_database.ConnectionString};Options=-c synchronous_commit=on;Pooling=false;{settings}");
        await connection.OpenAsync();
        return connection;
    }

    private static async Task<T> WithinAsync<T>(Func<CancellationToken, Task<T>> ask)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        return await ask(deadline.Token);
    }

    private static Task<CommitResult> CommitAsync(StateStore store, KeyVersion before, CancellationToken giveUp = default) =>
        store.CommitAsync(new KeyCommit { Before = before, State = Json("1") }, giveUp);

    /// <summary>Opens a store whose commits wait for a standby. Those of the other one don't.</summary>
    private Task<StateStore> OpenSafeAsync(string settings = "") => StateStore.OpenAsync(
        new PostgresDatabase($"{_database.ConnectionString};Options=-c synchronous_commit=on;{settings}"), new StoreOptions(), default);

    /// <summary>Waits for a commit that waits for a standby, and for something that is to hold for it.</summary>
    private Task WaitAsync(string condition) => Eventually.Async(
        async () => await Beside.QueryAsync($"select {condition} from pg_stat_activity where wait_event = 'SyncRep'") is true,
        () => "no commit waits for a standby",
        Patience);

    private Task GiveUpStandbyAsync() => FollowAsync("");

    private async Task FollowAsync(string standby)
    {
        await Beside.QueryAsync($"alter system set synchronous_standby_names = '{standby}'");
        await Beside.QueryAsync("select pg_reload_conf()"); // only sends a signal
        await Eventually.Async(
            async () => standby.Equals(await Beside.QueryAsync("show synchronous_standby_names")), () => "it is not reloaded", Patience);
        await Beside.QueryAsync("checkpoint"); // the checkpointer decides whether commits wait, and reloads before it does this
    }
}
