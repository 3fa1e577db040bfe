using Mesh.Keys;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Background;

/// <summary>Takes the next step of a job, for a key's mailbox turn and for a worker. Thread-safe.</summary>
internal sealed class JobDelivery(
    MessageCall calls, DelayedMessages delayed, JobLeases leases, LeaseClock leaseClock, JobCounts counts, DelayCounts delays)
{
    private readonly WaitingJobIds _waitingIds = new(delayed, counts);
    private int _hasReportedSchema;

    /// <summary>Returns whether a key runs a row as a job. A byte-level service has no jobs.</summary>
    /// <remarks>A workflow keeps a delayed start as a reminder, where its cancellation finds that start.</remarks>
    public static bool IsJob(IAttemptScope context, WorkRow row) => context.Service.Class is { } service && row.Kind == WorkKind.Job
        && !((row.IsDeferredJob || row.IsScheduleRun) && WorkflowArguments.IsWorkflow(service.Contract.Type));

    /// <summary>Returns the jobs and the cancellations that matter for a batch. Returns null if the batch must not run now.</summary>
    /// <remarks>A worker takes only the single row of a key, and only if it is not marked. So no lease begins after the key's take.</remarks>
    public async ValueTask<IReadOnlyList<WorkRow>?> ListRowsAsync(
        IAttemptScope context, StoredMailbox mailbox, IReadOnlyList<WorkRow> batch, StoreDeadline deadline)
    {
        if (!NeedsRows(batch, isStateless: context.Service.Class is { IsStateless: true }))
        {
            return [];
        }

        var rows = await context.Store.ListJobRowsAsync(context.Key, deadline.OrStopped).ConfigureAwait(false);
        var now = await leaseClock.ReadAsync(deadline.OrStopped).ConfigureAwait(false);
        var hasLease = rows.Any(row => row.LeaseUntil > now && !mailbox.HasMarked(row.Name));
        var mustWait = leases.Holds(context.Key) || hasLease || HasDeletedJob(batch, rows);
        return mustWait ? null : rows;
    }

    /// <summary>Runs a job or its failure handler, unless the job is a duplicate or has to wait.</summary>
    public async Task<AttemptResult> RunAsync(IAttemptScope context, JobAttempt attempt, KeyChanges changes, RunningTurn turn)
    {
        var (rows, obstacle) = await _waitingIds.ReplaceFailedAsync(context, attempt, changes).ConfigureAwait(false);
        if (obstacle is not null)
        {
            return obstacle.Value;
        }

        attempt = attempt with { Rows = rows };
        var (key, job, started) = (context.Key, attempt.Job, context.Clock.GetUtcNow());
        if (job.IsDeferredJob && JobRules.FindOriginal(attempt.Rows, job.Seq, started) is { } original)
        {
            changes.Supersede(JobRules.FindDuplicates(attempt.Rows, original.Seq, from: job.Seq).Select(row => row.Name));
            LogDuplicate(context, original);
            return AttemptResult.Duplicate;
        }

        if (await FindWaitAsync(context, attempt, changes, started).ConfigureAwait(false) is { } wait)
        {
            return wait;
        }

        if (turn.LeavesJobsToWorkers)
        {
            // Later jobs with this ID are dropped next, so a sender without access must not keep the ID.
            var refusal = job.IsDeferredJob ? await delayed.CheckSenderAsync(context, job.Call!.Value, changes).ConfigureAwait(false) : null;
            return refusal is null ? AttemptResult.LeftToWorkers : AttemptResult.Fail(refusal.Value);
        }

        ReportMissingObjects(context);
        var isRetry = attempt.Tries.All > 0 || job.Error is { IsRetryLater: true };
        if (job is { Call.Deferral.IsImmediate: false, Error: null } && !isRetry)
        {
            delays.Add(key.Service, DelayOutcome.Due);
        }

        var result = await calls.RunAsync(context, job, changes, turn, attempt.Final, isJob: true).ConfigureAwait(false);
        if (result.End == AttemptEnd.Succeeded)
        {
            JobOutcome outcome = attempt.Final is { } final
                ? new(MeshJobState.Discarded, final.Attempts, Started: null, context.Clock.GetUtcNow())
                : new(MeshJobState.Succeeded, attempt.Tries.All + 1, started, context.Clock.GetUtcNow());
            changes.JobEnd = JobRules.CreateEnd(context.Served.Definition, job, outcome);
            WaitingJobIds.SpareLaterJobs(context, attempt, changes);
            changes.AfterCommit(() => counts.Add(key.Service, outcome.State));
        }

        return result;
    }

    /// <summary>A worker may have ended its job since the take, which has deleted the duplicates in the batch.</summary>
    private static bool HasDeletedJob(IReadOnlyList<WorkRow> batch, IReadOnlyList<WorkRow> rows) =>
        batch.Where(static row => row.IsForWorkers).ExceptBy(rows.Select(static row => row.Seq), static row => row.Seq).Any();

    private static bool NeedsRows(IReadOnlyList<WorkRow> batch, bool isStateless)
    {
        if (batch is not [{ HasGeneratedKey: true }, ..])
        {
            return batch.Any(static row => row.IsDeferredJob || row.IsJobCancellation);
        }

        return isStateless || batch is not [{ Tries.All: 0, IsDeferredJob: false }];
    }

    private static void LogDuplicate(IAttemptScope context, WorkRow original)
    {
        var key = context.Key;
        if (original.State == WorkState.Failed)
        {
            context.Log.Of($"{key.Service} blocked ID").FailedJobBlocksId(key.Service, key.Key);
        }
        else
        {
            context.Log.Of($"{key.Service} duplicate").DuplicateJobDropped(key.Service, key.Key);
        }
    }

    /// <summary>Returns why a job does not begin now; null if it begins.</summary>
    private async ValueTask<AttemptResult?> FindWaitAsync(IAttemptScope context, JobAttempt attempt, KeyChanges changes, DateTimeOffset now)
    {
        var (key, job) = (context.Key, attempt.Job);
        if (JobRules.FindLaterTime(job, now) is { } due)
        {
            // A sender without access must not occupy the ID until then.
            if (await delayed.CheckSenderAsync(context, job.Call!.Value, changes).ConfigureAwait(false) is { } refusal)
            {
                return AttemptResult.Fail(refusal);
            }

            delays.Add(key.Service, DelayOutcome.Scheduled);
            return AttemptResult.Wait(due);
        }

        if (JobRules.FindCancellation(attempt.Rows, JobChains.GetPlace(job)) is { } cancellation)
        {
            // The cancellation may be refused too, and this job would have made the later jobs duplicates by then.
            var refusal = job.IsDeferredJob ? await delayed.CheckSenderAsync(context, job.Call!.Value, changes).ConfigureAwait(false) : null;
            if (refusal is { IsForbidden: true })
            {
                return AttemptResult.Fail(refusal.Value);
            }

            if (cancellation.Failures > 0)
            {
                context.Log.Of($"{key.Service} {job.Method} held").DelayedMessageHeld(job.Method, key.Service, key.Key, cancellation.Seq);
            }

            return AttemptResult.Wait(DelayRules.GetNextCheck(cancellation.FindQueueTime(now) ?? now, now));
        }

        var isHeld = context.Settings.HoldsReminders && job.Call?.Deferral is { IsImmediate: false };
        return isHeld ? AttemptResult.Wait(now + MailRules.HoldRecheckInterval) : null;
    }

    private void ReportMissingObjects(IAttemptScope context)
    {
        var problem = context.Store.BackgroundJobs.Tables switch
        {
            { HasRecords: false } when context.Served.Definition.RecordsJobs => "without the table mesh_job_end, jobs leave no records",
            { HasQueue: false } => $"without the index {JobRows.QueueIndex}, each job waits for the node that owns its ID",
            _ => null,
        };
        if (problem is not null && Interlocked.Exchange(ref _hasReportedSchema, 1) == 0)
        {
            context.Log.Of("job tables").JobsLackObject(problem);
        }
    }
}

/// <summary>The next attempt of a job.</summary>
/// <param name="Job">The job.</param>
/// <param name="Tries">The earlier attempts.</param>
/// <param name="Final">The failure for which the failure handler runs instead of the method; otherwise null.</param>
/// <param name="Rows">The jobs and the cancellations of the key. The list can be empty if the job is the only row.</param>
internal readonly record struct JobAttempt(WorkRow Job, MessageTries Tries, FinalFailure? Final, IReadOnlyList<WorkRow> Rows);
