using System.Collections.Immutable;
using Mesh.Background;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>What is stored of one key, for operators. The collections are read after the rest, and may belong to a later commit.</summary>
/// <param name="Key">The key.</param>
/// <param name="Stored">Its state and reminders.</param>
/// <param name="Messages">Its first messages.</param>
/// <param name="HasMoreMessages">Whether it has further messages.</param>
/// <param name="Collections">Its collections that have entries.</param>
internal sealed record StoredKeyView(
    DurableKey Key, StoredState Stored, ImmutableArray<WorkRow> Messages, bool HasMoreMessages, IReadOnlyList<CollectionSize> Collections)
{
    /// <summary>Reads a key; returns null if nothing is stored for it.</summary>
    /// <exception cref="DatabaseException">The store did not answer.</exception>
    /// <exception cref="StoreUnavailableException">The store did not answer in time.</exception>
    public static async Task<StoredKeyView?> ReadAsync(StateStore store, DurableKey key, int maxMessages, CancellationToken cancellationToken)
    {
        if (key.Validate() is not null)
        {
            return null;
        }

        var items = await store.Archive.ExportAsync(key.Service, key.Key, maxMessages + 1, includesEntries: false, cancellationToken)
            .ToListAsync(cancellationToken);
        if (items.Count == 0)
        {
            return null;
        }

        var messages = items.OfType<MessageItem>().Select(WorkRow.From).ToArray();
        var collections = store.CollectionTablesError is null ? await store.Collections.ListAsync(key, cancellationToken) : [];
        var stored = items.OfType<KeyItem>().FirstOrDefault()?.Stored ?? StoredState.None;
        return new(key, stored, [.. messages.Take(maxMessages)], messages.Length > maxMessages, collections);
    }
}
