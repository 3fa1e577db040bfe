namespace Mesh.Storage;

/// <summary>The operations of a store that operators use, such as export and import. Each method is one attempt.</summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IStateArchive
{
    /// <summary>
    /// Returns one consistent snapshot of the store, however long the export takes. The keys come first, in order. Each
    /// <see cref="DeletionNotice"/> follows, and then the messages, ordered by number.
    /// </summary>
    /// <param name="service">The service whose data to return; null for all services.</param>
    /// <param name="key">The key whose data to return; null for all keys of the service.</param>
    /// <param name="mostMessages">The maximum number of messages.</param>
    /// <param name="cancellation">Cancels the export.</param>
    IAsyncEnumerable<StoredItem> ExportAsync(string? service, string? key, long mostMessages, CancellationToken cancellation) =>
        ExportAsync(service, key, mostMessages, includesEntries: true, cancellation);

    /// <summary>
    /// Does the same as the other overload. The entries of collections follow the messages, and can be left out. An export of all services
    /// ends with the IDs of the inbox.
    /// </summary>
    IAsyncEnumerable<StoredItem> ExportAsync(
        string? service, string? key, long mostMessages, bool includesEntries, CancellationToken cancellation);

    /// <summary>
    /// Stores items in one transaction, and invalidates the claims of their keys. Messages get new numbers, in the order of the items.
    /// An ID that the inbox already has keeps its row.
    /// </summary>
    /// <returns>The keys that already had a row. Only these keys can be in a node's memory.</returns>
    /// <exception cref="StoreRefusedException">Nothing was stored, because the store or one of the keys already has data.</exception>
    Task<IReadOnlyList<DurableKey>> ImportAsync(IEnumerable<StoredItem> items, ImportMode mode);

    /// <summary>
    /// Deletes the state and the collections of a key, and invalidates its claim. Returns whether the key had state or collections.
    /// </summary>
    Task<bool> ClearAsync(DurableKey key);

    /// <summary>Returns keys that have state, reminders or collections, ordered by service and key, without the replies to their calls.</summary>
    /// <param name="from">The lowest key to return.</param>
    /// <param name="count">The maximum number of keys.</param>
    Task<IReadOnlyList<KeyItem>> ListKeysAsync(DurableKey from, int count);

    /// <summary>Checks that the database accepts the kind of write that a request makes.</summary>
    Task PingAsync(CancellationToken cancellation);
}
