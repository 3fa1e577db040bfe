namespace Mesh;

/// <summary>An ordered collection that belongs to a key. Each entry is a row in the store, and the collection is never loaded as a whole.</summary>
/// <remarks>
/// <para>
/// A typed service takes this interface in its constructor. Changes are stored in the same commit as the key's state, and a request sees
/// its own changes. To have several collections, name them with <see cref="MeshCollectionAttribute"/>.
/// </para>
/// <para>
/// A method with <see cref="ReadOnlyAttribute"/> sees the state and the entries of one commit. If a commit intervenes, Mesh runs the
/// method again. A stream sees the latest entries each time that it fetches a batch.
/// </para>
/// <para>
/// A read-only method that runs again delays the key's next commit for at most one second. After four attempts, its call is rejected
/// with <c>StoreUnavailable</c>. A stream returns each key at most once, in order, and includes every entry that has existed
/// throughout.
/// </para>
/// <para>
/// A scoped or transient dependency of the service can also take a collection. The container resolves it by type, so that collection's
/// <c>IStateMap&lt;TKey, TValue&gt;</c> must differ from those of the service's other collections.
/// </para>
/// <para>
/// A version of the service that takes no collection neither reads nor deletes entries. If you remove the last collection from a
/// service, clear the collections first.
/// </para>
/// <para>
/// If the store is unreachable during a read, the call is rejected even if the method catches the exception. An entry that does not
/// match its type is kept, and its read throws <c>state-unreadable</c>.
/// </para>
/// </remarks>
/// <typeparam name="TKey">
/// <see cref="string"/>, <see cref="int"/>, <see cref="long"/>, <see cref="Guid"/>, <see cref="DateTimeOffset"/> or <see cref="DateOnly"/>.
/// Strings are ordered by Unicode code point, and have at most 512 bytes of UTF-8.
/// </typeparam>
/// <typeparam name="TValue">The type of the values, which are stored as JSON of at most 256 KiB.</typeparam>
public interface IStateMap<TKey, TValue>
    where TKey : notnull
    where TValue : notnull
{
    /// <summary>Returns a copy of an entry's value, or the default value if there is no such entry.</summary>
    /// <param name="key">The entry's key.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    ValueTask<TValue?> GetAsync(TKey key, CancellationToken cancellationToken = default);

    /// <summary>Returns whether an entry exists.</summary>
    /// <inheritdoc cref="GetAsync" path="/param"/>
    ValueTask<bool> ContainsKeyAsync(TKey key, CancellationToken cancellationToken = default);

    /// <summary>Returns the number of entries, without reading them.</summary>
    /// <param name="cancellationToken">Cancels the read.</param>
    ValueTask<long> CountAsync(CancellationToken cancellationToken = default);

    /// <summary>Enumerates entries in the order of their keys. Changes that the request makes during the enumeration are not included.</summary>
    /// <param name="range">The keys to include. The default value includes all keys.</param>
    /// <param name="descending">Whether the highest key comes first.</param>
    /// <param name="limit">The maximum number of entries, or null for all.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    IAsyncEnumerable<KeyValuePair<TKey, TValue>> Entries(
        KeyRange<TKey> range = default, bool descending = false, int? limit = null, CancellationToken cancellationToken = default);

    /// <summary>Enumerates the values of entries in the order of their keys.</summary>
    /// <inheritdoc cref="Entries" path="/param"/>
    IAsyncEnumerable<TValue> Values(
        KeyRange<TKey> range = default, bool descending = false, int? limit = null, CancellationToken cancellationToken = default) =>
        Entries(range, descending, limit, cancellationToken).Select(entry => entry.Value);

    /// <summary>Adds or replaces an entry. The value is serialized now, so later changes to the object are not stored.</summary>
    /// <remarks>If the request has read the entry, the entry keeps the stored members that <typeparamref name="TValue"/> lacks.</remarks>
    /// <param name="key">The entry's key.</param>
    /// <param name="value">The value.</param>
    /// <exception cref="MeshException">The entry is too large, or the request has changed more than 10,000 entries or 4 MiB.</exception>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Naming", "CA1716", Justification = "Set is a keyword of Visual Basic only in properties.")]
    void Set(TKey key, TValue value);

    /// <summary>Removes an entry, if it exists.</summary>
    /// <param name="key">The entry's key.</param>
    /// <inheritdoc cref="Set" path="/exception"/>
    void Remove(TKey key);

    /// <summary>Removes all entries. The time does not depend on their number, because Mesh deletes the rows in the background.</summary>
    /// <exception cref="InvalidOperationException">The request has ended, or its method is read-only.</exception>
    void Clear();
}
