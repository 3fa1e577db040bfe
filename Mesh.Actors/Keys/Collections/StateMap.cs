using System.Text.Json;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Converts the keys and values of one collection for one request.</summary>
internal sealed class StateMap<TKey, TValue>(RequestCollections collections, string name, ValueJson<TValue> json) : IStateMap<TKey, TValue>
    where TKey : notnull
    where TValue : notnull
{
    public async ValueTask<TValue?> GetAsync(TKey key, CancellationToken cancellationToken = default)
    {
        var text = EntryKeys.ToText(key);
        return await FindAsync(text, cancellationToken).ConfigureAwait(false) is { } value ? Read(text, value).Value : default;
    }

    public async ValueTask<bool> ContainsKeyAsync(TKey key, CancellationToken cancellationToken = default) =>
        await FindAsync(EntryKeys.ToText(key), cancellationToken).ConfigureAwait(false) is not null;

    public ValueTask<long> CountAsync(CancellationToken cancellationToken = default) => collections.CountAsync(name, cancellationToken);

    public IAsyncEnumerable<KeyValuePair<TKey, TValue>> Entries(
        KeyRange<TKey> range = default, bool descending = false, int? limit = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(limit ?? 0, nameof(limit));
        var entries = collections.EnumerateAsync(name, EntryKeys.ToTextRange(range), descending, limit, cancellationToken);
        return (limit is { } count ? entries.Take(count) : entries).Select(entry => Read(entry.Key, entry.Value));
    }

    public void Set(TKey key, TValue value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var text = EntryKeys.ToText(key);
        var written = json.Write(value, "the entry");
        if (collections.FindWithUnknownMembers(name, text) is { } stored)
        {
            var type = JsonMembers.TypeOf(json.Type.Options, typeof(TValue));
            written = UnknownMembers.Keep(stored, written, type, HasNewerVersion);
        }

        collections.Write(name, text, written);
    }

    public void Remove(TKey key) => collections.Write(name, EntryKeys.ToText(key), value: null);

    public void Clear() => collections.Clear(name);

    private bool HasNewerVersion() => collections.HasNewerVersion(collections.Key.Service);

    private async ValueTask<byte[]?> FindAsync(string key, CancellationToken cancellationToken)
    {
        var value = await collections.FindAsync(name, key, cancellationToken).ConfigureAwait(false);

        // After a change of the key type, every lookup misses without an error. Any text is a valid string key.
        if (value is null && typeof(TKey) != typeof(string) && collections.Check.TryBeginKeyCheck(collections.Key.Service, name))
        {
            var entries = collections.EnumerateAsync(name, TextRange.All, isDescending: false, expectedCount: 1, cancellationToken);
            if (await entries.Take(1).AnyAsync(entry => !EntryKeys.IsKey<TKey>(entry.Key), cancellationToken).ConfigureAwait(false))
            {
                collections.Check.OnEntryKeyMismatch(collections.Key, name, typeof(TKey));
            }
        }

        return value;
    }

    private KeyValuePair<TKey, TValue> Read(string key, byte[] value)
    {
        try
        {
            var read = json.Read(value, out var isExactMatch) ?? throw new JsonException("The stored value is null.");
            if (!isExactMatch && MemberRule.Check(value, json.Type))
            {
                collections.OnUnknownMembersRead(name, key, value);
            }

            return new(EntryKeys.Parse<TKey>(key), read);
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException or FormatException or OverflowException
            && !LackOfMemory.Caused(exception))
        {
            var problem = MemberRule.FindRename(value, json.Type)
                ?? $"{exception.ReadMessage()} Restore the types that wrote the entry, or use a collection with another name.";
            throw IncompatibleStateException.ForUnreadable(
                $"Cannot read the entry '{key}' of the collection '{name}' as {TypeNames.Of(typeof(IStateMap<TKey, TValue>))}: {problem}",
                exception);
        }
    }
}
