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
        var earlierRows = new Dictionary<DurableKey, List<WorkRow>>(); // of the keys whose deletion waits
        await foreach (var item in archive.ExportAsync(service, key, maxMessages, includesEntries, cancellationToken).ConfigureAwait(false))
        {
            if (item is DeletionNotice)
            {
                earlierRows[item.Key] = [];
            }
            else
            {
                yield return item is MessageItem message && earlierRows.TryGetValue(item.Key, out var rows) ? Link(message, rows) : item;
            }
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

    /// <summary>Lets a deletion name the earlier rows that it spares. Adds a row that a deletion could cover to those rows.</summary>
    private static MessageItem Link(MessageItem item, List<WorkRow> earlierRows)
    {
        var row = WorkRow.From(item);
        if (row is { Kind: WorkKind.Cancellation, Method: CancellationMethods.Key })
        {
            Guid[] spared = [.. earlierRows.Where(earlier => IsSpared(earlier, row)).Select(earlier => earlier.Id).OfType<Guid>()];
            return Change(item, links => links with { DeletedIn = null, Keeps = spared.Length > 0 ? spared : null });
        }

        if (AdmissionRules.CanBeCovered(row))
        {
            earlierRows.Add(new(item.Key, item.Message with { Body = [] }));
        }

        return item;
    }

    private static bool IsSpared(WorkRow row, WorkRow deletion) => !AdmissionRules.Covers(deletion, row)
        || (row.State == WorkState.New && row.Columns.CommitOrder > deletion.Columns.CommitOrder);

    private static MessageItem Change(MessageItem item, Func<RowLinks, RowLinks> change) =>
        item with { Message = item.Message with { Envelope = WorkRow.From(item).WriteLinks(change) } };
}
