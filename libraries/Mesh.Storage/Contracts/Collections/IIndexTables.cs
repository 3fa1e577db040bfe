namespace Mesh.Storage;

/// <summary>The indexes of services' state, and the queries that use them. Each method is one attempt.</summary>
/// <remarks>
/// A commit carries its key's index values. The database itself detects a change of state without values for a registered index, and
/// adds that key to the index's backlog. An index is complete when all keys have been scanned once and its backlog is empty.
/// </remarks>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IIndexTables
{
    /// <summary>
    /// Registers the missing indexes of a service, and records that they are in use. Drops the service's other indexes if no node has
    /// used them for <see cref="IndexStatus.DroppedAfter"/>.
    /// </summary>
    Task RegisterAsync(string service, IReadOnlyList<IndexDefinition> indexes, DateTimeOffset now);

    /// <summary>Returns the registered indexes of a service, or of all services.</summary>
    Task<IReadOnlyList<IndexStatus>> ListAsync(string? service);

    /// <summary>
    /// Returns keys with state that an index may lack, by key. They come from the service's rows while the index is being scanned, and
    /// from its backlog afterward. The list ends early at about <see cref="EntryRead.MaxPageBytes"/>, and is empty only at the end.
    /// </summary>
    Task<IReadOnlyList<IndexSource>> ReadSourcesAsync(IndexStatus index, string from, int limit);

    /// <summary>
    /// Stores the value of each key whose state has not changed since it was read, and removes keys from the backlog unless they were
    /// added again. A key without a value is added to the backlog. Never waits for a commit.
    /// </summary>
    /// <returns>The results that must be written again, because a commit has locked their keys.</returns>
    Task<IReadOnlyList<IndexResult>> WriteAsync(IndexStatus index, IReadOnlyList<IndexResult> results);

    /// <summary>Moves the scan position, or ends the scan with null. Returns false if another node has moved it first.</summary>
    Task<bool> AdvanceAsync(IndexStatus index, string? position);

    /// <summary>Deletes a bounded number of rows of dropped indexes. Returns false if there was nothing to delete.</summary>
    Task<bool> RemoveDroppedAsync();

    /// <summary>Returns a page of a query's result; null if one of its indexes is not complete in the same snapshot.</summary>
    Task<KeyPage?> QueryAsync(QueryPlan plan, int limit, int maxBytes);

    /// <summary>Counts a query's result up to a limit; returns null if one of its indexes is not complete in the same snapshot.</summary>
    Task<long?> CountAsync(QueryPlan plan, long limit);
}

/// <summary>Identifies an index within its service.</summary>
/// <param name="Member">The JSON name of the indexed member.</param>
/// <param name="Encoding">Identifies how values are computed. A different encoding makes a separate index.</param>
internal readonly record struct IndexDefinition(string Member, string Encoding);

/// <summary>A key's value in an index. Values are compared bytewise, and their first byte is below 0xFF.</summary>
/// <remarks>An empty value is in no range, and adds no row for a key that has none (a sparse index).</remarks>
internal readonly record struct IndexValue(IndexDefinition Index, byte[] Value);

/// <summary>A registered index.</summary>
/// <param name="Id">Unique for each registration.</param>
/// <param name="Service">The service.</param>
/// <param name="Definition">The member.</param>
/// <param name="ScanPosition">The lowest key that the initial scan has not reached; null if the scan has ended.</param>
/// <param name="FirstBacklogKey">The lowest key that waits to be indexed again; null if there is none.</param>
/// <param name="UsedAt">The last time at which a node that declares the index registered it.</param>
internal sealed record IndexStatus(
    long Id, string Service, IndexDefinition Definition, string? ScanPosition, string? FirstBacklogKey, DateTimeOffset UsedAt)
{
    /// <summary>Long enough for a rollback, which would otherwise have to build the index again.</summary>
    public static readonly TimeSpan DroppedAfter = TimeSpan.FromDays(7);

    public bool IsComplete => ScanPosition is null && FirstBacklogKey is null;
}

/// <summary>The state of a key that is to be indexed.</summary>
/// <param name="Key">The key.</param>
/// <param name="State">Its state as JSON in UTF-8.</param>
/// <param name="Mark">Identifies the write that last added the key to the backlog; null if the key was not read from the backlog.</param>
internal sealed record IndexSource(string Key, byte[] State, long? Mark);

/// <summary>The value that was computed from a key's state; null if the state could not be read.</summary>
internal sealed record IndexResult(IndexSource Source, byte[]? Value);

/// <summary>A page of a query's result.</summary>
/// <param name="Keys">The keys.</param>
/// <param name="HasMore">Whether further keys match.</param>
internal sealed record KeyPage(IReadOnlyList<FoundKey> Keys, bool HasMore)
{
    /// <summary>Takes keys up to the limits, but at least one. A query must supply one key more than the limit.</summary>
    /// <param name="keys">The keys in order. Null stands for a key whose state the database has left out because of the size.</param>
    /// <param name="limit">The maximum number of keys.</param>
    /// <param name="maxBytes">The maximum size of keys and states.</param>
    public static KeyPage Take(IEnumerable<FoundKey?> keys, int limit, int maxBytes)
    {
        var (page, bytes) = (new List<FoundKey>(), 0L);
        foreach (var key in keys)
        {
            bytes += key is null ? 0 : key.State.Length + key.Position.Key.Length;
            if (key is null || page.Count == limit || (page.Count > 0 && bytes > maxBytes))
            {
                return new(page, HasMore: true);
            }

            page.Add(key);
        }

        return new(page, HasMore: false);
    }
}

/// <summary>A key in a query's result, with its state as JSON in UTF-8.</summary>
internal sealed record FoundKey(QueryPosition Position, byte[] State);
