using System.Text;

namespace Mesh.Storage.Tests.Support;

/// <summary>A store over a database of its own.</summary>
public abstract class StoreTest : IAsyncLifetime
{
    private readonly List<StateStore> _stores = [];

    private protected StoreTest(TestDatabase database) => Beside = database;

    /// <summary>The database, as others see it.</summary>
    private protected TestDatabase Beside { get; }

    private protected IStateDatabase Database { get; private set; } = null!;

    private protected StateStore Store { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        await Beside.PrepareAsync();
        Store = await OpenAsync();
    }

    public async Task DisposeAsync()
    {
        foreach (var store in _stores)
        {
            await store.DisposeAsync();
        }

        await Beside.DisposeAsync();
    }

    private protected static DurableKey Key(string key) => new("account", key);

    private protected static byte[] Json(string json) => Encoding.UTF8.GetBytes(json);

    private protected static string? Text(byte[]? json) => json is null ? null : Encoding.UTF8.GetString(json);

    private protected async Task<StateStore> OpenAsync(StoreOptions? options = null)
    {
        Database = Beside.Connect();
        var store = await StateStore.OpenAsync(Database, options ?? new StoreOptions(), default);
        _stores.Add(store);
        return store;
    }

    /// <summary>Closes the store, as the end of its process would, and opens another one.</summary>
    private protected async Task ReopenAsync(StoreOptions? options = null)
    {
        await Store.DisposeAsync();
        _stores.Remove(Store);
        Store = await OpenAsync(options);
    }

    /// <summary>Reopens the store with safeguards switched off, if the database has such switches.</summary>
    private protected async Task<bool> TryReopenUnsafeAsync(Safeguards safeguards)
    {
        if (!Beside.TrySetSafeguards(safeguards))
        {
            return false;
        }

        await ReopenAsync();
        return true;
    }

    private protected async Task<KeyVersion> ClaimAsync(string key)
    {
        var claimed = await Store.ClaimAsync(Key(key), default);
        return new KeyVersion(Key(key), claimed.Claim, claimed.Stored.Version);
    }

    private protected async Task<CommitOutcome> CommitAsync(KeyVersion before, string? state, CancellationToken giveUp = default) =>
        (await Store.CommitAsync(new KeyCommit { Before = before, State = state is null ? null : Json(state) }, giveUp)).Outcome;

    private protected Task<IReadOnlyList<StoredMessage>> TakeBatchAsync(DurableKey key) => Store.TakeAsync(new(key, MailboxBatch.FirstLimit), default);

    private protected Task UpdateAsync(DurableKey key, MessageName row, RowUpdate update) => Store.UpdateAsync(key, row, update, isUrgent: false, default);

    /// <summary>Stores one failure of a row, and a retry at the due time. Without a due time, parks the row.</summary>
    private protected Task FailAsync(DurableKey key, MessageName row, DateTimeOffset? due) =>
        UpdateAsync(key, row, new(due is null ? WorkState.Failed : WorkState.Retrying, Failures: 1, Crashes: 0, due));

    private protected async Task<string?> ReadAsync(string key) => Text((await Store.ReadAsync(Key(key), default)).State);
}
