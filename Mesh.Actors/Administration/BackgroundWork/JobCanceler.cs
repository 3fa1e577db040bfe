using Mesh.Background;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Cancels a job for an operator. Thread-safe.</summary>
/// <remarks>The cancellation is stored before the attempt is signaled, so an attempt that misses the signal is not retried either.</remarks>
internal sealed class JobCanceler(
    WorkStore store, JobReader reader, Admitter admitter, JobNotices notices, IMeshState state, NodeContext node, RunningJobs attempts,
    Func<INodeQueryClient> getClient)
{
    /// <summary>The inbox needs the ID only to recognize a retry of the same send.</summary>
    private static readonly TimeSpan IdRetention = TimeSpan.FromHours(1);

    /// <summary>Returns false if the job is unknown, or has ended.</summary>
    public Task<bool> CancelAsync(DurableKey key, CancellationToken cancellationToken) => CancelAsync(key, authorize: null, cancellationToken);

    /// <summary>Returns the numbers of the jobs that an ID has now. A later job with that ID has another number.</summary>
    public async Task<long[]> ListNumbersAsync(string service, string id) =>
        [.. (await ListJobsAsync(new(service, id)).ConfigureAwait(false)).Select(job => job.Seq)];

    /// <summary>Runs a check for the number of each job that the ID has. The check throws to refuse.</summary>
    public Task<bool> CancelAsync(string service, string id, Action<long> check, CancellationToken cancellationToken) => CancelAsync(
        new(service, id),
        job =>
        {
            check(job.Seq);
            return Task.CompletedTask;
        },
        cancellationToken);

    /// <summary>Runs a check for each job that the ID has, which includes a replacement that waits. The check throws to refuse.</summary>
    public async Task<bool> CancelAsync(DurableKey key, Func<WorkRow, Task>? authorize, CancellationToken cancellationToken)
    {
        // A refused row does not occupy the ID, so a later job may have ended.
        if (await reader.LocateAsync(key, cancellationToken).ConfigureAwait(false) is not { } found
            || (found.Job.IsForbidden && await reader.DescribeAsync(key, found).ConfigureAwait(false) is not { State: MeshJobState.Failed }))
        {
            return false;
        }

        var numbers = await ListNumbersAsync(key.Service, key.Key).ConfigureAwait(false);
        await foreach (var job in store.ReadRowsAsync(authorize is null ? [] : numbers).SelectMany(page => page).ConfigureAwait(false))
        {
            await authorize!(job).ConfigureAwait(false);
        }

        await store.UseAsync(open => SendAsync(open, key)).ConfigureAwait(false);
        node.Log.JobCanceled(key.Key, key.Service);

        // Nodes that do not answer are ignored.
        foreach (var attempt in (await ListJobsAsync(key).ConfigureAwait(false)).Where(job => job.IsHeld && numbers.Contains(job.Seq)))
        {
            var query = new CancelJobQuery(key.Service, key.Key, attempt.Seq, attempt.Id);
            await getClient().AskAllAsync(NodeQueryKinds.CancelJob, query, CancellationToken.None).ConfigureAwait(false);
        }

        if (await store.UseAsync(_ => admitter.AdmitAsync(key, definition: state.DefinitionOf(key.Service))).ConfigureAwait(false) is { } plan)
        {
            await notices.AnnounceAsync(key, plan).ConfigureAwait(false);
        }

        return true;
    }

    /// <summary>Answers the query of a node, which may be this node.</summary>
    public Nothing Signal(CancelJobQuery query)
    {
        attempts.Cancel(new(query.Service, query.Key), new(query.Number, query.Id), node.RequestClock.Monotonic());
        return Nothing.Instance;
    }

    private async Task<bool> SendAsync(StateStore open, DurableKey key)
    {
        using var deadline = new StoreDeadline(node.RequestClock, BackgroundTimeouts.Commit, CancellationToken.None);
        var item = new InboxItem(open.NewId(), IdRetention, [StoredCall.CreateCancellation(CancellationMethods.Job).ToMessage(key)]);
        var result = await open.SendAsync([item], deadline.OrStopped).ConfigureAwait(false);
        return result.Outcome == CommitOutcome.Committed ? true : throw WorkErrors.CreateUnavailable($"{result.Detail}.");
    }

    private async Task<IEnumerable<StoredMessage>> ListJobsAsync(DurableKey key) =>
        (await store.UseAsync(open => open.BackgroundJobs.Tables.ListAsync([new(key)])).ConfigureAwait(false))[0].Where(row => row.Kind == WorkKind.Job);
}
