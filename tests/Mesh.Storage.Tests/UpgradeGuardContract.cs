using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>The upgrade of a store that Mesh 1.x has used last.</summary>
public abstract class UpgradeGuardContract : IAsyncLifetime
{
    private static readonly Guid[] ReplyIds = [.. Enumerable.Range(0, 6).Select(_ => Guid.NewGuid())]; // one for each table

    private protected UpgradeGuardContract(TestDatabase database) => Beside = database;

    private protected TestDatabase Beside { get; }

    /// <summary>A query for the schema version.</summary>
    private protected abstract string SelectVersion { get; }

    /// <summary>A query for the number of the tables <c>mesh_reply_0</c> to <c>mesh_reply_2</c>.</summary>
    private protected abstract string CountOldReplyTables { get; }

    public async Task InitializeAsync()
    {
        await Beside.PrepareAsync();
        await CreateTablesOf1XAsync();
    }

    public async Task DisposeAsync() => await Beside.DisposeAsync();

    [StoreFact]
    public async Task Open_NodeOf1XRuns_NamesItAndChangesNothing()
    {
        await using var node = await StartNodeOf1XAsync();

        var pending = await Assert.ThrowsAsync<UpgradePendingException>(() => OpenAsync());

        Mentions.All(pending.Message, "old#1 at host:4053", "Stop all 1.x nodes", "wait forever", "docs/releases/2.0.0.md");
        Assert.Equal("3, oldest 1", await ReadVersionsAsync());
    }

    [StoreFact]
    public async Task Open_LastNodeOf1XHasStopped_LocksOut1X()
    {
        await (await StartNodeOf1XAsync()).DisposeAsync();

        await using var store = await OpenAsync();

        Assert.Equal("5, oldest 5", await ReadVersionsAsync());
        Assert.NotNull(await store.ClaimAsync(new("cart", "anna"), default));
    }

    [StoreFact]
    public async Task Open_SeveralWaitingNodes_AllStartAfterTheStop()
    {
        Task<StateStore[]> opening;
        await using (await StartNodeOf1XAsync())
        {
            opening = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(OpenWhenPossibleAsync)));
        }

        var stores = await opening;

        Assert.Equal("5, oldest 5", await ReadVersionsAsync());
        await Task.WhenAll(stores.Select(store => store.DisposeAsync().AsTask()));

        async Task<StateStore> OpenWhenPossibleAsync()
        {
            StateStore? store = null;
            var reason = "";
            await Eventually.Async(
                async () =>
                {
                    reason = (await Record.ExceptionAsync(async () => store = await OpenAsync()))?.Message;
                    return store is not null;
                },
                () => $"the store is not open: {reason}",
                TimeSpan.FromSeconds(60));
            return store!;
        }
    }

    [StoreFact]
    public async Task Open_BySenderOrExport_NeverUpgrades()
    {
        var pending = await Assert.ThrowsAsync<UpgradePendingException>(() => OpenAsync(mustExist: true));

        Assert.Contains("only a node upgrades", pending.Message, StringComparison.Ordinal);
        Assert.Equal("3, oldest 1", await ReadVersionsAsync());

        await (await OpenAsync()).DisposeAsync();
        await (await OpenAsync(mustExist: true)).DisposeAsync();
    }

    [StoreFact]
    public async Task Open_RepliesOfSchemaVersion2_AreKeptAsRepliesOfTheCurrentPeriod()
    {
        const int Period = 4;
        await Beside.QueryAsync($"update mesh_schema set period = {Period}");
        for (var slot = 0; slot < ReplyIds.Length; slot++)
        {
            await Beside.QueryAsync(InsertReply(slot, ReplyIds[slot]));
        }

        var database = Connect(mustExist: false);
        await using var store = await StateStore.OpenAsync(database, new(), default);

        Assert.Equal(0L, await Beside.QueryAsync(CountOldReplyTables));
        Assert.Equal("0 1 2 3 4 5", await FindDigestsAsync(ReplyIds));
        await database.RemoveOldRepliesAsync(passed: Period);
        Assert.Equal("0 1 2", await FindDigestsAsync(ReplyIds[..3]));
        await database.RemoveOldRepliesAsync(passed: Period + 1);
        Assert.Equal("", await FindDigestsAsync(ReplyIds[..3]));

        async Task<string> FindDigestsAsync(Guid[] ids) => string.Join(
            ' ', (await Task.WhenAll(ids.Select(database.FindReplyAsync))).OfType<StoredReply>().Select(reply => reply.Digest));
    }

    [StoreFact]
    public async Task Open_InboxOf1X_KeepsItsIdsAsDuplicatesOfEveryMethod()
    {
        var (id, key) = (Guid.NewGuid(), new DurableKey("cart", "anna"));
        await Beside.QueryAsync(CreateInboxOf1X(id));

        await using var store = await OpenAsync();
        var item = new InboxItem(id, TimeSpan.FromDays(1), [new OutgoingMessage(key, "pay", "{}"u8.ToArray())]) { Methods = "pay" };

        Assert.True(await store.SendAsync([item], default) is { Outcome: CommitOutcome.Committed, Stored: [] });
        Assert.True(await store.Inbox.FindAsync(id) is { Repeats: 1, Methods: null });
    }

    private protected abstract Task CreateTablesOf1XAsync();

    /// <summary>Returns SQL that creates the inbox with one ID.</summary>
    private protected abstract string CreateInboxOf1X(Guid id);

    /// <summary>Leaves the traces of a running node <c>old#1</c> at <c>host:4053</c>. Disposing of the result stops the node gracefully.</summary>
    private protected abstract Task<IAsyncDisposable> StartNodeOf1XAsync();

    /// <summary>Returns SQL that stores a reply whose digest is the number of its table.</summary>
    private protected abstract string InsertReply(int slot, Guid id);

    private protected abstract IStateDatabase Connect(bool mustExist);

    private protected Task<StateStore> OpenAsync(bool mustExist = false) => StateStore.OpenAsync(Connect(mustExist), new(), default);

    private protected async Task<string> ReadVersionsAsync() =>
        $"{await Beside.QueryAsync(SelectVersion)}, oldest {await Beside.QueryAsync("select oldest from mesh_schema")}";
}
