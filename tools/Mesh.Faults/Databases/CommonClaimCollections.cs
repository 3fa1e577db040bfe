using Mesh.Storage;

namespace Mesh.Faults.Databases;

/// <summary>Restores a node's own claim in the results of reads from collections, which carry the claim of their key.</summary>
internal sealed class CommonClaimCollections(ICollectionTables inner, CommonClaim claims) : ICollectionTables
{
    public async Task<EntryPage> ReadAsync(EntryRead read)
    {
        var page = await inner.ReadAsync(read).ConfigureAwait(false);
        return page with { Version = claims.Restore(read.Key, page.Version) };
    }

    public async Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded)
    {
        var count = await inner.CountAsync(key, collection, excluded).ConfigureAwait(false);
        return count with { Version = claims.Restore(key, count.Version) };
    }

    public Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key) => inner.ListAsync(key);

    public Task<bool> RemoveClearedAsync() => inner.RemoveClearedAsync();
}
