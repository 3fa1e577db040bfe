using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The store's reads, in terms of <see cref="WorkRow"/>.</summary>
/// <exception cref="StoreUnavailableException">Every method reports a failure of the store with this exception.</exception>
internal static class RowStore
{
    /// <inheritdoc cref="IJobTables.ListAsync"/>
    public static async Task<IReadOnlyList<WorkRow>> ListRowsAsync(this StateStore store, RowListing listing, CancellationToken cancellationToken) =>
        WorkRow.From(listing.Key, await store.BackgroundJobs.ListAsync(listing, cancellationToken).ConfigureAwait(false));

    /// <summary>Reads a listed row again, with its arguments. Returns null if the row is gone.</summary>
    public static async Task<WorkRow?> ReadWholeAsync(this StateStore store, WorkRow row, CancellationToken cancellationToken)
    {
        var items = await store.BackgroundJobs.RunAsync(_ => store.Work!.ReadAsync([row.Seq]), cancellationToken).ConfigureAwait(false);
        return items is [var item] && item.Message.Name == row.Name ? WorkRow.From(item) : null;
    }
}
