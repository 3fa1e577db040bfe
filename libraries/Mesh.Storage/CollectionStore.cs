using Mesh.Storage.Groups;

namespace Mesh.Storage;

/// <summary>Reads the collections of a store. A call waits for an unreachable store until its token is cancelled. Thread-safe.</summary>
/// <exception cref="StoreUnavailableException">From every method: the store could not be reached in time, or too many calls wait.</exception>
internal sealed class CollectionStore(IStateDatabase database, StoreOptions options)
{
    private readonly ReadQueue _reads = new(places: 4, options);
    private readonly ReadQueue _backgroundReads = new(places: 16, options);

    /// <inheritdoc cref="ReadQueue.IsBusy"/>
    public bool IsBusy => _reads.IsBusy || _backgroundReads.IsBusy;

    /// <summary>Runs a read for which no caller waits. Few such reads enter the queue at a time, so that callers do not wait long.</summary>
    public Task<T> RunInBackgroundAsync<T>(Func<CancellationToken, Task<T>> read, CancellationToken cancellationToken) =>
        _backgroundReads.RunAsync(() => read(cancellationToken), cancellationToken);

    /// <inheritdoc cref="IEntryReader.ReadAsync"/>
    public Task<EntryPage> ReadAsync(EntryRead read, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => database.Collections.ReadAsync(read), cancellationToken);

    /// <inheritdoc cref="IEntryReader.CountAsync"/>
    public Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => database.Collections.CountAsync(key, collection, excluded), cancellationToken);

    /// <inheritdoc cref="ICollectionTables.ListAsync"/>
    public Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => database.Collections.ListAsync(key), cancellationToken);
}
