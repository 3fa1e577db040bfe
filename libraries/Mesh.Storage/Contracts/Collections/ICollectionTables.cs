namespace Mesh.Storage;

/// <summary>Reads the entries of collections. Each method is one attempt, and sees one snapshot of the database.</summary>
internal interface IEntryReader
{
    /// <summary>Returns entries in the order of their keys. The page ends early at about <see cref="EntryRead.MaxPageBytes"/>.</summary>
    Task<EntryPage> ReadAsync(EntryRead read);

    /// <summary>Counts the entries of a collection, without reading them.</summary>
    /// <param name="key">The collection's owner.</param>
    /// <param name="collection">The collection's name.</param>
    /// <param name="excluded">The distinct keys of entries that must not be counted.</param>
    Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded);
}

/// <summary>The collections of keys.</summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface ICollectionTables : IEntryReader
{
    /// <summary>Returns the collections of a key that have entries, by name.</summary>
    Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key);

    /// <summary>Deletes a bounded number of entries of cleared collections. Returns false if there was nothing to delete.</summary>
    Task<bool> RemoveClearedAsync();
}

/// <summary>A request for a page of entries.</summary>
/// <param name="Key">The collection's owner.</param>
/// <param name="Collection">The collection's name.</param>
/// <param name="Range">The keys of the entries.</param>
/// <param name="IsDescending">Whether the page starts at the end of the range.</param>
/// <param name="Limit">The maximum number of entries.</param>
internal sealed record EntryRead(DurableKey Key, string Collection, TextRange Range, bool IsDescending, int Limit)
{
    public const int MaxPageBytes = 1024 * 1024;
}

/// <summary>The claim and the version of a key's row; the default value if the key has no row.</summary>
internal readonly record struct RowVersion(long Claim, long Version)
{
    /// <summary>
    /// Whether the row still has the commit that a node has loaded. The claim matters after a restore, when versions are used again. A
    /// node that has read the key without a claim has the claim 0.
    /// </summary>
    public bool Matches(KeyVersion loaded) => Version == loaded.Version && (loaded.Claim == 0 || Claim == loaded.Claim);
}

/// <summary>A page of entries.</summary>
/// <param name="Version">The owner's row in the same snapshot.</param>
/// <param name="Entries">The entries.</param>
/// <param name="MayHaveMore">Whether the page has ended because of its size. Such a page has at least one entry.</param>
internal sealed record EntryPage(RowVersion Version, IReadOnlyList<StoredEntry> Entries, bool MayHaveMore)
{
    /// <summary>Takes entries up to the limits. Null stands for an entry that the database has left out because of the size.</summary>
    public static EntryPage Take(RowVersion version, IEnumerable<StoredEntry?> entries, int limit)
    {
        var (page, bytes) = (new List<StoredEntry>(), 0);
        foreach (var entry in entries)
        {
            if (entry is null)
            {
                return new(version, page, MayHaveMore: true);
            }

            page.Add(entry.Value);
            bytes += entry.Value.Value.Length;
            if (page.Count == limit || bytes >= EntryRead.MaxPageBytes)
            {
                return new(version, page, MayHaveMore: true);
            }
        }

        return new(version, page, MayHaveMore: false);
    }
}

/// <summary>An entry, with its value as JSON in UTF-8.</summary>
internal readonly record struct StoredEntry(string Key, byte[] Value);

/// <summary>A number of entries, and the version of their owner's row in the same snapshot.</summary>
internal readonly record struct EntryCount(RowVersion Version, long Count);

/// <summary>A collection, with its number of entries.</summary>
internal sealed record CollectionSize(string Name, long Count);
