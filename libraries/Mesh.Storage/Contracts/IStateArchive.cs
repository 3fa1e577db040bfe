namespace Mesh.Storage;

/// <summary>Operator functions of a store, apart from the requests of its services. Each method is one attempt.</summary>
/// <exception cref="DatabaseException">From every method: whatever goes wrong.</exception>
internal interface IStateArchive
{
    /// <summary>
    /// Returns all that the store holds at one moment, however long the reading takes: first the keys in their order, then the messages by
    /// number.
    /// </summary>
    /// <param name="service">Only this one's; null for all.</param>
    /// <param name="key">Only this key's; null for all of the service.</param>
    /// <param name="mostMessages">How many messages at most.</param>
    /// <param name="cancellation">Ends the reading.</param>
    IAsyncEnumerable<StoredItem> ExportAsync(string? service, string? key, long mostMessages, CancellationToken cancellation) =>
        ExportAsync(service, key, mostMessages, includesEntries: true, cancellation);

    /// <summary>Does the same as the other overload. The entries of collections come last, and can be left out.</summary>
    IAsyncEnumerable<StoredItem> ExportAsync(
        string? service, string? key, long mostMessages, bool includesEntries, CancellationToken cancellation);

    /// <summary>
    /// Stores items in one transaction, and takes their keys from their owners. Messages get new numbers, in the order of the items.
    /// </summary>
    /// <returns>The keys that had a row before: only those can be in a node's memory.</returns>
    /// <exception cref="StoreRefusedException">Nothing was stored: the store, or one of the keys, holds something already.</exception>
    Task<IReadOnlyList<DurableKey>> ImportAsync(IEnumerable<StoredItem> items, ImportMode mode);

    /// <summary>
    /// Returns a page of parked messages by number: up to a given count, and at most 1 MiB unless the first one alone is larger.
    /// </summary>
    /// <param name="service">Only this one's; null for all.</param>
    /// <param name="after">The number after which to begin.</param>
    /// <param name="most">How many at most.</param>
    Task<IReadOnlyList<MessageItem>> ListParkedAsync(string? service, long after, int most);

    /// <summary>Lets parked messages be tried again as if they never had been: one by its number, or all of a service.</summary>
    /// <returns>How many.</returns>
    Task<int> RetryAsync(string? service, long? seq);

    /// <summary>Deletes a parked message, and returns whether there was one of that number.</summary>
    Task<bool> DropAsync(long seq);

    /// <summary>
    /// Deletes the state and the collections of a key, and takes the key from its owner. Returns whether it had any.
    /// </summary>
    Task<bool> ClearAsync(DurableKey key);

    /// <summary>Returns keys that have state, reminders or collections, ordered by service and key, without the replies to their calls.</summary>
    /// <param name="from">The lowest key to return.</param>
    /// <param name="count">The maximum number of keys.</param>
    Task<IReadOnlyList<KeyItem>> ListKeysAsync(DurableKey from, int count);

    /// <summary>Counts the work that waits, for each service that has any. Counts no further than to 10,000.</summary>
    Task<IReadOnlyList<Backlog>> CountAsync(DateTimeOffset now);

    /// <summary>Completes if the database stores what a request would store.</summary>
    Task PingAsync(CancellationToken cancellation);
}
