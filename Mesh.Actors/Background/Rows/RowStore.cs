using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The store's operations on rows, in terms of <see cref="WorkRow"/> and <see cref="RowUpdate"/>.</summary>
/// <exception cref="StoreUnavailableException">Every method reports a failure of the store with this exception.</exception>
internal static class RowStore
{
    /// <summary>Lists the jobs and the cancellations of a key by number. The rows have only the facts of their columns.</summary>
    public static async Task<IReadOnlyList<WorkRow>> ListJobRowsAsync(this StateStore store, DurableKey key, CancellationToken cancellationToken) =>
        RowCodec.Decode(await store.BackgroundJobs.ListAsync(key, cancellationToken).ConfigureAwait(false));

    /// <summary>Changes a row if it exists. An urgent write does not wait behind reads.</summary>
    public static Task UpdateRowAsync(
        this StateStore store, DurableKey key, MessageName row, RowUpdate update, bool isUrgent, CancellationToken cancellationToken) =>
        store.PostponeAsync(key, row, RowCodec.Encode(update.Tries), update.Due, update.Body, isUrgent, cancellationToken);

    /// <summary>Changes a row only while it is due at a given time. Returns whether the change holds.</summary>
    public static Task<bool> MoveRowAsync(
        this StateStore store, WorkRow row, DateTimeOffset from, RowUpdate update, CancellationToken cancellationToken) =>
        store.BackgroundJobs.MoveAsync(RowCodec.EncodeMove(row, from, update), cancellationToken);
}
