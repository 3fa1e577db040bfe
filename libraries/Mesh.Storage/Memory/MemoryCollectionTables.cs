namespace Mesh.Storage.Memory;

/// <summary>The collections of a <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryCollectionTables(MemoryDatabase database) : ICollectionTables
{
    /// <inheritdoc/>
    public Task<EntryPage> ReadAsync(EntryRead read) => database.ReadAsync(tables => tables.Collections.Read(read, GetVersion(tables, read.Key)));

    /// <inheritdoc/>
    public Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded) =>
        database.ReadAsync(tables => new EntryCount(GetVersion(tables, key), tables.Collections.Count(key, collection, excluded)));

    /// <inheritdoc/>
    public Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key) => database.ReadAsync(tables => tables.Collections.List(key));

    /// <inheritdoc/>
    public Task<bool> RemoveClearedAsync() => Task.FromResult(false);

    private static RowVersion GetVersion(MemoryTables tables, DurableKey key) => tables.Read(key) is { } row ? new(row.Claim, row.Stored.Version) : default;
}
