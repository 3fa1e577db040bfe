using System.Runtime.CompilerServices;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Removes the numbers of rows from <see cref="RowLinks"/>, because an import gives each row a new number.</summary>
internal static class PortableLinks
{
    /// <summary>Exports items. A waiting deletion of a key lists the IDs of the rows that it must spare.</summary>
    public static async IAsyncEnumerable<StoredItem> ExportAsync(
        IStateArchive archive, string? service, string? key, long maxMessages, bool includesEntries,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var item in archive.ExportAsync(service, key, maxMessages, includesEntries, cancellationToken).ConfigureAwait(false))
        {
            if (item is not MessageItem { Message.Kind: WorkKind.Cancellation } message
                || WorkRow.From(message) is not { Links.DeletedIn: not null } deletion)
            {
                yield return item;
                continue;
            }

            var spared = await archive.ExportAsync(item.Key.Service, item.Key.Key, long.MaxValue, includesEntries: false, cancellationToken)
                .OfType<MessageItem>()
                .Select(WorkRow.From)
                .Where(row => row.Seq < deletion.Seq && AdmissionRules.CanBeCovered(row) && !AdmissionRules.Covers(deletion, row))
                .Select(row => row.Id.GetValueOrDefault())
                .ToArrayAsync(cancellationToken)
                .ConfigureAwait(false);
            yield return Change(message, links => links with { DeletedIn = null, Keeps = spared.Length > 0 ? spared : null });
        }
    }

    /// <summary>Returns an item for an import. Work stays if only its former number could tell whether a cancellation covers it.</summary>
    public static StoredItem PrepareImport(StoredItem item) =>
        item is MessageItem message && WorkRow.From(message).Links is { Parent: not null } or { SentAs: not null } or { DeletedIn: not null }
            ? Change(message, static links => links with
            {
                Parent = links.Parent is { } parent ? parent with { Number = ParentRow.Imported } : null,
                SentAs = null,
                DeletedIn = links.DeletedIn is null ? null : 0,
            })
            : item;

    private static MessageItem Change(MessageItem item, Func<RowLinks, RowLinks> change) =>
        item with { Message = item.Message with { Envelope = WorkRow.From(item).WriteLinks(change) } };
}
