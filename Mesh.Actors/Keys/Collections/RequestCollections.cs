using System.Runtime.CompilerServices;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>One request's view of its key's collections: the committed entries, overlaid with uncommitted changes. Thread-safe.</summary>
/// <param name="access">Whether the request may still read or write.</param>
/// <param name="committed">The committed entries.</param>
/// <param name="before">The changes of earlier requests that share the commit. They do not count toward this request's limits.</param>
internal sealed class RequestCollections(RequestAccess access, ICommittedEntries committed, CollectionChanges before)
{
    private const int FirstBatch = 100;
    private const int MaxBatch = 1_000;

    private readonly Lock _lock = new();
    private readonly CollectionChanges _before = before;
    private volatile CollectionChanges _changes = before;
    private ExtendedEntries? _extended; // null until the request has read an entry with unknown members

    public ICommittedEntries Committed => committed;

    /// <summary>The key that the collections belong to.</summary>
    public DurableKey Key { get; init; }

    /// <summary>Reports keys that do not match their type.</summary>
    public required EntryKeyCheck Check { get; init; }

    /// <summary>Tells whether a newer version of a service is in the cluster. See <see cref="UnknownMembers.Keep"/>.</summary>
    public Func<string, bool> HasNewerVersion { get; init; } = static _ => false;

    /// <summary>All uncommitted changes, including those of earlier requests.</summary>
    public CollectionChanges Changes => _changes;

    /// <summary>Sets an entry, or removes it with null.</summary>
    /// <exception cref="MeshException">A limit is exceeded.</exception>
    public void Write(string name, string key, byte[]? value)
    {
        if (value is { Length: > CollectionChanges.MaxValueBytes })
        {
            throw MeshException.Refused(
                "entry-too-large",
                $"An entry of the collection '{name}' has {value.Length} bytes; the maximum is {CollectionChanges.MaxValueBytes}. Split it into "
                + "several entries.");
        }

        Change(changes =>
        {
            var after = changes.Write(name, key, value);
            var (writes, bytes) = (after.Writes - _before.Writes, after.Bytes - _before.Bytes);
            return writes <= CollectionChanges.MaxWrites && bytes <= CollectionChanges.MaxBytes ? after : throw MeshException.Refused(
                "too-many-writes",
                $"The request has changed {writes} entries with {bytes} bytes; the maximum is {CollectionChanges.MaxWrites} entries and "
                + $"{CollectionChanges.MaxBytes} bytes. Continue in another request, for example by sending a message to the same key.");
        });
    }

    /// <summary>Records that the request has read an entry with members that its type does not have.</summary>
    public void OnUnknownMembersRead(string name, string key, byte[] value)
    {
        if (access.IsReadOnly)
        {
            return;
        }

        lock (_lock)
        {
            (_extended ??= new()).Add(name, key, value);
        }
    }

    /// <summary>Returns the current value of an entry in which the request has read unknown members; otherwise null.</summary>
    /// <exception cref="MeshException">The value is no longer in memory.</exception>
    public byte[]? FindWithUnknownMembers(string name, string key)
    {
        lock (_lock)
        {
            if (_extended is null || !_extended.Contains(name, key))
            {
                return null;
            }

            var pending = GetPending(name);
            return pending.Entries.TryGetValue(key, out var changed) || pending.IsCleared ? changed : _extended.Get(name, key);
        }
    }

    public void Clear(string name) => Change(changes => changes.Clear(name));

    public void ClearAll() => Change(_ => CollectionChanges.AllCleared);

    /// <inheritdoc cref="UnitOfWork.Mark"/>
    public Undo Mark()
    {
        var marked = _changes;
        return () => Interlocked.Exchange(ref _changes, marked);
    }

    /// <summary>Returns the value of an entry; null if there is none.</summary>
    public async ValueTask<byte[]?> FindAsync(string name, string key, CancellationToken cancellationToken)
    {
        var pending = GetPending(name);
        if (pending.Entries.TryGetValue(key, out var value) || pending.IsCleared)
        {
            return value;
        }

        var page = await committed.ReadAsync(name, TextRange.Only(key), isDescending: false, limit: 1, cancellationToken).ConfigureAwait(false);
        return page.Entries is [var entry] ? entry.Value : null;
    }

    public async ValueTask<long> CountAsync(string name, CancellationToken cancellationToken)
    {
        var pending = GetPending(name);
        var unchanged = pending.IsCleared ? 0 : await committed.CountAsync(name, [.. pending.Entries.Keys], cancellationToken).ConfigureAwait(false);
        return unchanged + pending.Entries.Count(entry => entry.Value is not null);
    }

    /// <summary>Merges the committed entries of a range with the changes that were made before the enumeration began.</summary>
    /// <param name="name">The collection.</param>
    /// <param name="range">The keys.</param>
    /// <param name="isDescending">The direction.</param>
    /// <param name="expectedCount">How many entries the caller will take at most, if it knows.</param>
    /// <param name="cancellationToken">Cancels the reads.</param>
    public async IAsyncEnumerable<StoredEntry> EnumerateAsync(
        string name, TextRange range, bool isDescending, int? expectedCount, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var pending = GetPending(name);
        var changed = pending.Entries.Where(entry => entry.Value is not null && range.Contains(entry.Key)).Select(entry => new StoredEntry(entry.Key, entry.Value!));
        var waiting = new Queue<StoredEntry>(isDescending ? changed.Reverse() : changed);
        var (sign, limit) = (isDescending ? -1 : 1, Math.Clamp(expectedCount ?? FirstBatch, 1, MaxBatch));
        for (var hasMore = !pending.IsCleared && !range.IsEmpty; hasMore; limit = Math.Min(limit * 4, MaxBatch))
        {
            access.ThrowIfEnded();
            var page = await committed.ReadAsync(name, range, isDescending, limit, cancellationToken).ConfigureAwait(false);
            foreach (var entry in page.Entries)
            {
                while (waiting.TryPeek(out var next) && sign * TextOrder.Instance.Compare(next.Key, entry.Key) <= 0)
                {
                    yield return waiting.Dequeue();
                }

                if (!pending.Entries.ContainsKey(entry.Key))
                {
                    yield return entry;
                }
            }

            hasMore = page.MayHaveMore;
            range = hasMore ? range.Skip(page.Entries[^1].Key, isDescending) : range;
        }

        foreach (var entry in waiting)
        {
            yield return entry;
        }
    }

    private PendingEntries GetPending(string name)
    {
        access.ThrowIfEnded();
        return _changes.Get(name);
    }

    private void Change(Func<CollectionChanges, CollectionChanges> change)
    {
        lock (_lock)
        {
            access.ThrowIfReadOnly("A collection cannot be changed");
            _changes = change(_changes);
        }
    }
}
