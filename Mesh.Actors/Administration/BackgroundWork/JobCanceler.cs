using Mesh.Background;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Cancels a job for an operator. Thread-safe.</summary>
/// <remarks>The job ends in the store first, so an attempt that misses the signal can neither begin a commit nor cause a retry.</remarks>
internal sealed class JobCanceler(
    WorkStore store, JobReader reader, JobRowChanger rows, ReminderWork reminders, NodeContext node, ServiceHosts hosts,
    Func<INodeQueryClient> getClient)
{
    /// <summary>A job can move to a reminder and back, and a running job can have a replacement that waits for it.</summary>
    private const int MaxRounds = 10;

    /// <summary>Returns false if the job is unknown, or has ended.</summary>
    public Task<bool> CancelAsync(DurableKey key, CancellationToken cancellationToken) => CancelAsync(key, authorize: null, cancellationToken);

    /// <summary>Runs a check before each job is canceled. The check throws to refuse.</summary>
    public async Task<bool> CancelAsync(DurableKey key, Func<StoredJob, Task>? authorize, CancellationToken cancellationToken)
    {
        var hasCanceled = false;
        for (var round = 0; round < MaxRounds && await reader.LocateAsync(key, cancellationToken).ConfigureAwait(false) is { } job; round++)
        {
            // A refused row does not occupy the ID, so its cancellation must not replace the record of a later job.
            if (job.Job.IsForbidden && await reader.DescribeAsync(key, job).ConfigureAwait(false) is not { State: MeshJobState.Failed })
            {
                break;
            }

            await (authorize?.Invoke(job) ?? Task.CompletedTask).ConfigureAwait(false);
            var ending = job.Reminder is null ? CancelRowAsync(job.Job) : CancelReminderAsync(key, job, cancellationToken);
            if (await ending.ConfigureAwait(false))
            {
                node.Log.JobCanceled(key.Key, key.Service);
                hasCanceled = true;
                if (!job.HasCancellation)
                {
                    break;
                }
            }
        }

        return hasCanceled;
    }

    /// <summary>Answers the query of a node, which may be this node.</summary>
    public Nothing Signal(CancelJobQuery query)
    {
        foreach (var activation in hosts.Keyed.Where(host => host.Definition.Name == query.Service).SelectMany(host => host.HangWatch.ListBusy()))
        {
            if (activation.Key == query.Key && activation.Method is { Job: { } job } method && method.Number == query.Number)
            {
                job.Cancel(node.RequestClock.Monotonic());
            }
        }

        return Nothing.Instance;
    }

    private async Task<bool> CancelRowAsync(WorkRow row)
    {
        var hasEnded = await store.UseAsync(open => rows.EndAsync(open, row, MeshJobState.Canceled, includesTaken: true)).ConfigureAwait(false);

        // The row is gone in any case, and a node may have taken it since it was read. Nodes that do not answer are ignored.
        var query = new CancelJobQuery(row.Key.Service, row.Key.Key, row.Seq);
        await getClient().AskAllAsync(NodeQueryKinds.CancelJob, query, CancellationToken.None).ConfigureAwait(false);
        return hasEnded;
    }

    private async Task<bool> CancelReminderAsync(DurableKey key, StoredJob job, CancellationToken cancellationToken)
    {
        const string Name = ReminderChange.JobReminder;
        var change = new ReminderChange(Deletes: true, new() { [Name] = BackgroundCallIds.GetCallName(Name, job.Reminder!) }) { Cancels = true };
        return await reminders.ChangeAsync(key, change, cancellationToken).ConfigureAwait(false) > 0;
    }
}
