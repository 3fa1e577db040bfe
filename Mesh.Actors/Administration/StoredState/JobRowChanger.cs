using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Ends the jobs that have rows, or makes them due, for an operator. Throws the store's exceptions. Thread-safe.</summary>
internal sealed class JobRowChanger(IMeshState state, JobCounts counts, NodeContext node)
{
    /// <summary>The number of keys that wait for the store at the same time. Their changes share transactions.</summary>
    private const int Concurrency = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Deletes a job and its duplicates, and records its end. Returns false if the row is gone, or had to stay.</summary>
    public async Task<bool> EndAsync(StateStore store, WorkRow row, MeshJobState outcome, bool includesTaken)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, CancellationToken.None);
        var end = JobRules.CreateEnd(
            state.DefinitionOf(row.Key.Service), row, new(outcome, row.Tries.All, Started: null, node.RequestClock.GetUtcNow()));

        // The deletion of a duplicate, or of a row whose sender was refused, must leave the job that has the ID alone.
        var rows = end.DropsDuplicates && outcome == MeshJobState.Discarded
            ? await store.ListJobRowsAsync(row.Key, deadline.OrStopped).ConfigureAwait(false)
            : [];
        var isDuplicate = JobRules.FindOriginal(rows, row.Seq, node.RequestClock.GetUtcNow()) is not null;
        end = end with
        {
            Record = isDuplicate ? null : end.Record,
            DropsDuplicates = end.DropsDuplicates && !isDuplicate && !row.IsForbidden,
            KeepsStarted = !includesTaken,
        };
        var hasEnded = await store.BackgroundJobs.EndAsync(end, deadline.OrStopped).ConfigureAwait(false);
        if (hasEnded && !isDuplicate)
        {
            counts.Add(row.Key.Service, outcome);
        }

        return hasEnded;
    }

    /// <summary>Discards those of the messages that are jobs, and still qualify. Returns their count.</summary>
    public Task<int> DiscardAsync(StateStore store, long[] numbers, Func<WorkRow, bool> qualifies, bool includesTaken) =>
        ChangeAsync(store, numbers, qualifies, row => EndAsync(store, row, MeshJobState.Discarded, includesTaken));

    /// <summary>Ends the delay of those scheduled jobs that still qualify. Returns their count.</summary>
    public Task<int> RunNowAsync(StateStore store, long[] numbers, Func<WorkRow, bool> qualifies) =>
        ChangeAsync(store, numbers, qualifies, row => MakeDueAsync(store, row));

    private static async Task<int> ChangeAsync(
        StateStore store, long[] unread, Func<WorkRow, bool> qualifies, Func<WorkRow, Task<bool>> change)
    {
        var count = 0;
        while (unread.Length > 0 && await store.Work!.ReadAsync(unread).ConfigureAwait(false) is [.., var last] items)
        {
            var jobs = RowCodec.Decode(items).Where(row => qualifies(row) && row.Kind == WorkKind.Job);
            foreach (var keys in jobs.GroupBy(row => row.Key).Chunk(Concurrency))
            {
                count += (await Task.WhenAll(keys.Select(key => ChangeKeyAsync(key, change))).ConfigureAwait(false)).Sum();
            }

            unread = [.. unread.Where(number => number > last.Message.Seq)]; // large messages need several reads
        }

        return count;
    }

    /// <summary>Duplicates come first, because they would otherwise vanish with their job, and be reported as skipped.</summary>
    private static async Task<int> ChangeKeyAsync(IEnumerable<WorkRow> rows, Func<WorkRow, Task<bool>> change)
    {
        var count = 0;
        foreach (var row in rows.Reverse())
        {
            count += await change(row).ConfigureAwait(false) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Changes the time of the row, and the time in its arguments. The job's method still sees its original due time.</summary>
    private async Task<bool> MakeDueAsync(StateStore store, WorkRow row)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, CancellationToken.None);
        var now = JobRows.ToMilliseconds(node.RequestClock.GetUtcNow());
        var update = new RowUpdate(row.Tries, now);
        if (row.Call is { Deferral: { IsImmediate: false } deferral } call)
        {
            update = update.WithCall(call with { Deferral = deferral with { Due = now }, DueTime = call.DueTime ?? deferral.Due });
        }

        return await store.MoveRowAsync(row, row.Due!.Value, update, deadline.OrStopped).ConfigureAwait(false);
    }
}
