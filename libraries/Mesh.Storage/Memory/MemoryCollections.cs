using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <summary>The collections of all keys at one moment. Immutable.</summary>
internal sealed class MemoryCollections
{
    private static readonly ImmutableSortedSet<StoredEntry> NoEntries =
        ImmutableSortedSet.Create<StoredEntry>(Comparer<StoredEntry>.Create(static (x, y) => TextOrder.Instance.Compare(x.Key, y.Key)));

    private static readonly ImmutableSortedDictionary<string, ImmutableSortedSet<StoredEntry>> NoCollections =
        ImmutableSortedDictionary.Create<string, ImmutableSortedSet<StoredEntry>>(StringComparer.Ordinal);

    /// <summary>Has no empty collection, and no key without collections.</summary>
    private readonly ImmutableDictionary<DurableKey, ImmutableSortedDictionary<string, ImmutableSortedSet<StoredEntry>>> _byKey;

    private MemoryCollections(ImmutableDictionary<DurableKey, ImmutableSortedDictionary<string, ImmutableSortedSet<StoredEntry>>> byKey) =>
        _byKey = byKey;

    public static MemoryCollections Empty { get; } = new([]);

    public MemoryCollections Apply(DurableKey key, CollectionWrites writes)
    {
        var collections = writes.ClearsAll ? NoCollections : _byKey.GetValueOrDefault(key, NoCollections);
        foreach (var write in writes.Collections)
        {
            var entries = (write.IsCleared ? NoEntries : collections.GetValueOrDefault(write.Name, NoEntries)).ToBuilder();
            foreach (var (entryKey, value) in write.Entries)
            {
                entries.Remove(new(entryKey, []));
                if (value is not null)
                {
                    entries.Add(new(entryKey, value));
                }
            }

            collections = entries.Count == 0 ? collections.Remove(write.Name) : collections.SetItem(write.Name, entries.ToImmutable());
        }

        return new(collections.IsEmpty ? _byKey.Remove(key) : _byKey.SetItem(key, collections));
    }

    /// <inheritdoc cref="IEntryReader.ReadAsync"/>
    public EntryPage Read(EntryRead read, RowVersion version)
    {
        var all = GetEntries(read.Key, read.Collection);
        var (from, to) = (FindPosition(read.Range.From), read.Range.To is null ? all.Count : FindPosition(read.Range.To));
        var entries = Enumerable.Range(0, Math.Max(0, to - from)).Select(offset => all[read.IsDescending ? to - 1 - offset : from + offset]);
        return EntryPage.Take(version, entries.Select(entry => (StoredEntry?)entry), read.Limit);

        int FindPosition(string key) => all.IndexOf(new(key, [])) is var position && position < 0 ? ~position : position;
    }

    /// <inheritdoc cref="IEntryReader.CountAsync"/>
    public long Count(DurableKey key, string collection, IReadOnlyList<string> excluded)
    {
        var entries = GetEntries(key, collection);
        return entries.Count - excluded.Count(entry => entries.Contains(new(entry, [])));
    }

    /// <inheritdoc cref="ICollectionTables.ListAsync"/>
    public IReadOnlyList<CollectionSize> List(DurableKey key) =>
        [.. _byKey.GetValueOrDefault(key, NoCollections).Select(collection => new CollectionSize(collection.Key, collection.Value.Count))];

    public ImmutableSortedSet<StoredEntry> GetEntries(DurableKey key, string collection) =>
        _byKey.GetValueOrDefault(key, NoCollections).GetValueOrDefault(collection, NoEntries);
}
