namespace Mesh.Storage;

/// <summary>The changes that one commit makes to the collections of its key.</summary>
/// <param name="ClearsAll">Whether all collections of the key are deleted first, including those that are not listed.</param>
/// <param name="Collections">The changed collections, each once.</param>
internal sealed record CollectionWrites(bool ClearsAll, IReadOnlyList<CollectionWrite> Collections)
{
    /// <summary>The approximate size of all keys and values.</summary>
    public int Bytes => Collections.Sum(collection => collection.Entries.Sum(entry => entry.Key.Length + (entry.Value?.Length ?? 0)));
}

/// <summary>The changes to one collection.</summary>
/// <param name="Name">The collection's name.</param>
/// <param name="IsCleared">Whether its previous entries are deleted first. That takes constant time.</param>
/// <param name="Entries">The changed entries, each once.</param>
internal sealed record CollectionWrite(string Name, bool IsCleared, IReadOnlyList<EntryWrite> Entries);

/// <summary>The change of one entry.</summary>
/// <param name="Key">The entry's key.</param>
/// <param name="Value">The new value as JSON in UTF-8; null removes the entry.</param>
internal readonly record struct EntryWrite(string Key, byte[]? Value);
