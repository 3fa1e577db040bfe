using Mesh.Background;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Deletes jobs for an operator, and records their ends. Throws the store's exceptions. Thread-safe.</summary>
internal sealed class JobRowChanger(IMeshState state, JobCounts counts, NodeContext node)
{
    /// <summary>The number of keys that wait for the store at the same time. Their changes share transactions.</summary>
    private const int Concurrency = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Discards those of the rows that are jobs, and still qualify. Returns their count.</summary>
    public async Task<int> DiscardAsync(StateStore store, long[] unread, Func<WorkRow, bool> qualifies, bool includesTaken)
    {
        var count = 0;
        while (unread.Length > 0 && await store.Work!.ReadAsync(unread).ConfigureAwait(false) is [.., var last] items)
        {
            foreach (var jobs in WorkRow.From(items).Where(row => qualifies(row) && row.Kind == WorkKind.Job).Chunk(Concurrency))
            {
                count += (await Task.WhenAll(jobs.Select(job => EndAsync(store, job, includesTaken))).ConfigureAwait(false)).Count(hasEnded => hasEnded);
            }

            unread = [.. unread.Where(number => number > last.Message.Seq)]; // large messages need several reads
        }

        return count;
    }

    private async Task<bool> EndAsync(StateStore store, WorkRow job, bool includesTaken)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, CancellationToken.None);
        var outcome = new JobOutcome(MeshJobState.Discarded, job.Tries.All, Started: null, node.RequestClock.GetUtcNow());
        var end = JobRules.CreateEnd(state.DefinitionOf(job.Key.Service), job, outcome) with { KeepsStarted = !includesTaken };
        var hasEnded = await store.BackgroundJobs.EndAsync(end, deadline.OrStopped).ConfigureAwait(false);
        if (hasEnded)
        {
            counts.Add(job.Key.Service, outcome.State);
        }

        return hasEnded;
    }
}
