using System.Collections.Immutable;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>The changes to a key's collections that are not committed yet. Immutable, so that a failed request leaves no trace.</summary>
internal sealed record CollectionChanges
{
    /// <summary>The maximum size of an entry's value.</summary>
    public const int MaxValueBytes = 256 * 1024;

    /// <summary>The maximum number of entries that one request can set or remove.</summary>
    public const int MaxWrites = 10_000;

    /// <summary>The maximum size of the keys and values that one request can write.</summary>
    public const int MaxBytes = 4 * 1024 * 1024;

    public static CollectionChanges None { get; } = new();

    /// <summary>Deletes all collections, including those that this version of the service does not declare.</summary>
    public static CollectionChanges AllCleared { get; } = new() { ClearsAll = true };

    public bool IsEmpty => !ClearsAll && ByName.IsEmpty;

    /// <summary>Whether the key certainly has no entries after the commit.</summary>
    public bool LeavesNoEntries => ClearsAll && Writes == 0;

    /// <summary>The number of changed entries.</summary>
    public int Writes { get; private init; }

    /// <summary>The size of the changed entries.</summary>
    public long Bytes { get; private init; }

    private bool ClearsAll { get; init; }

    private ImmutableSortedDictionary<string, PendingEntries> ByName { get; init; } = ImmutableSortedDictionary.Create<string, PendingEntries>(StringComparer.Ordinal);

    public PendingEntries Get(string name) => ByName.GetValueOrDefault(name) ?? (ClearsAll ? PendingEntries.Cleared : PendingEntries.None);

    /// <summary>Sets an entry, or removes it with null.</summary>
    public CollectionChanges Write(string name, string key, byte[]? value)
    {
        var pending = Get(name);
        var isChangedAgain = pending.Entries.TryGetValue(key, out var previous);
        return this with
        {
            ByName = ByName.SetItem(name, pending with { Entries = pending.Entries.SetItem(key, value) }),
            Writes = Writes + (isChangedAgain ? 0 : 1),
            Bytes = Bytes + GetSize(key, value) - (isChangedAgain ? GetSize(key, previous) : 0),
        };
    }

    public CollectionChanges Clear(string name)
    {
        var dropped = Get(name).Entries;
        return this with
        {
            ByName = ByName.SetItem(name, PendingEntries.Cleared),
            Writes = Writes - dropped.Count,
            Bytes = Bytes - dropped.Sum(entry => GetSize(entry.Key, entry.Value)),
        };
    }

    /// <summary>Returns the stored form; null if there are no changes.</summary>
    public CollectionWrites? ToWrites() => IsEmpty ? null : new(
        ClearsAll,
        [.. ByName.Select(pair => new CollectionWrite(
            pair.Key, pair.Value.IsCleared, [.. pair.Value.Entries.Select(entry => new EntryWrite(entry.Key, entry.Value))]))]);

    private static long GetSize(string key, byte[]? value) => key.Length + (value?.Length ?? 0);
}

/// <summary>The uncommitted changes of one collection.</summary>
/// <param name="IsCleared">Whether the stored entries no longer count.</param>
/// <param name="Entries">The changed entries. The value of a removed entry is null.</param>
internal sealed record PendingEntries(bool IsCleared, ImmutableSortedDictionary<string, byte[]?> Entries)
{
    public static PendingEntries None { get; } = new(IsCleared: false, ImmutableSortedDictionary.Create<string, byte[]?>(TextOrder.Instance));

    public static PendingEntries Cleared { get; } = None with { IsCleared = true };
}
