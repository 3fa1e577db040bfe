using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Makes a cancellation cover the jobs that a running job enqueues under its own ID, itself or through a call.</summary>
/// <remarks>
/// Such a successor can be stored after the cancellation, so it counts as stored at the place of the first job of its chain. The job's own
/// cancellation, which precedes each successor, only frees the ID. A service that the job calls may be stopping the job, so
/// its cancellation also covers the successors that the job's own method enqueues.
/// </remarks>
internal static class JobChains
{
    /// <summary>Returns the number after which a cancellation must have been stored to apply to a job.</summary>
    /// <remarks>An import gives the job a new number, which can be lower than the number that the job has stored.</remarks>
    public static long GetPlace(WorkRow job) => Math.Min(job.Call?.Deferral?.Parent?.First ?? job.Seq, job.Seq);

    /// <summary>Describes an attempt that begins. Returns null if the job cannot have a chosen ID.</summary>
    public static JobIdentity? Describe(WorkRow job, RunningJob? attempt) => job.IsDeferredJob && attempt is not null
        ? new(job.Key.Service, job.Key.Key, new(job.Seq, GetPlace(job)), () => attempt.IsCanceled)
        : null;

    /// <summary>Returns whether a cancellation or a replacement applies to another row of its name.</summary>
    public static bool Covers(Deferral change, long changeNumber, Deferral? row, long rowNumber)
    {
        var isSuccessor = row?.Parent?.First < changeNumber;
        if (change.Parent is null)
        {
            return rowNumber < changeNumber || isSuccessor;
        }

        return rowNumber < changeNumber
            ? row is not { IsCancellation: true, Parent: null }
            : change.Parent.IsCallee && isSuccessor && row is { Parent.IsCallee: false };
    }

    /// <summary>Returns whether a job's own cancellation is done. If somebody else has canceled that job, removes its successors.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public static async Task<bool> TrySkipAsync(IAttemptScope context, long number, JobParent parent, KeyChanges changes)
    {
        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        var (key, mail) = (context.Key, new NamedMail(context.Store, context.Key, Deferral.JobName, deadline));
        MessageName[] rows = [.. await mail.ListJobsAsync(before: long.MaxValue).ConfigureAwait(false)];
        var successors = await mail.ReadAsync(rows.Where(row => row.Seq > number))
            .Where(found => found.Call.Deferral?.Parent is { } other && (other.Number, other.First) == (parent.Number, parent.First))
            .Select(found => (found.Row.Name, found.Call.Deferral!.IsCancellation, found.Call.Deferral.Parent!.IsCallee))
            .ToListAsync().ConfigureAwait(false);

        // An operator's cancellation has no row. It deletes the job at once, and leaves only the record.
        var record = context.Served.Definition.RecordsJobs && !rows.Any(row => row.Seq == parent.Number)
            ? await context.Store.BackgroundJobs.RunAsync(tables => tables.FindRecordAsync(key), deadline.OrStopped).ConfigureAwait(false)
            : null;
        if (record?.State != EnumNames.Of(MeshJobState.Canceled))
        {
            // Only the last of several own cancellations acts, because it would take the record of an earlier one for an operator's.
            return successors.Exists(row => row.IsCancellation && (row.IsCallee || !parent.IsCallee));
        }

        changes.Supersede(successors.Select(row => row.Name));
        changes.AfterCommit(() => context.Log.Of($"{key.Service} canceled").BegunJobCanceled(key.Key, key.Service));
        return true;
    }
}
