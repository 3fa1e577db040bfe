using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Runs one attempt of a job, for a key's mailbox turn and for a worker. Thread-safe.</summary>
internal sealed class JobDelivery(MessageCall calls, Admitter admitter, JobCounts counts, DelayCounts delays, RunningJobs attempts)
{
    /// <summary>How long the run of a schedule waits before it checks again whether another run has ended.</summary>
    private static readonly TimeSpan OverlapPause = TimeSpan.FromSeconds(1);

    /// <summary>Returns whether a key runs a row as a job. A byte-level service has no jobs.</summary>
    public static bool IsJob(IAttemptScope context, WorkRow row) => row.Kind == WorkKind.Job && context.Service.Class is not null;

    /// <summary>Runs a job that is marked as running, or its failure handler, unless the job has to wait.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<AttemptResult> RunAsync(IAttemptScope context, JobAttempt attempt, KeyChanges changes, RunningTurn turn)
    {
        var (key, job, started) = (context.Key, attempt.Job, context.Clock.GetUtcNow());
        if (context.Settings.HoldsReminders && (job.IsDelayed || job.Failures > 0 || job.Error is { IsRetryLater: true }))
        {
            return AttemptResult.Wait(started + MailRules.HoldRecheckInterval);
        }

        if (job.Label is { } name && await YieldAsync(context, job, name, started + OverlapPause).ConfigureAwait(false))
        {
            return AttemptResult.Wait(started + OverlapPause);
        }

        if (job is { IsDelayed: true, Error: null } && attempt.Tries.All == 0)
        {
            delays.Add(key.Service, DelayOutcome.Due);
        }

        var running = attempts.Begin(job, context.Clock.Monotonic());
        try
        {
            return await CallAsync(context, attempt, changes, turn, running).ConfigureAwait(false);
        }
        finally
        {
            attempts.End(job, running);
        }
    }

    private async Task<AttemptResult> CallAsync(IAttemptScope context, JobAttempt attempt, KeyChanges changes, RunningTurn turn, RunningJob running)
    {
        var (key, job, started) = (context.Key, attempt.Job, context.Clock.GetUtcNow());
        var result = await calls.RunAsync(context, job, changes, turn, attempt.Final, running).ConfigureAwait(false);
        if (result.End != AttemptEnd.Succeeded)
        {
            return running.IsCanceled ? AttemptResult.Canceled : result;
        }

        JobOutcome outcome = attempt.Final is { } final
            ? new(MeshJobState.Discarded, final.Attempts, Started: null, context.Clock.GetUtcNow())
            : new(MeshJobState.Succeeded, attempt.Tries.All + 1, started, context.Clock.GetUtcNow());
        changes.JobEnd = JobRules.CreateEnd(context.Served.Definition, job, outcome);
        changes.AfterCommit(() => counts.Add(key.Service, outcome.State));

        // Equal calls are dropped only while the job is running. A method with a transaction must not wait for a second connection.
        if (!context.UsesTables && context.Service.Class?.FindOptions(job.Method) is { UniqueOnlyWhileWaiting: false })
        {
            await ((Task)admitter.AdmitAsync(key)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return running.IsCanceled ? AttemptResult.Canceled : result;
    }

    private static async Task<bool> YieldAsync(IAttemptScope context, WorkRow job, string name, DateTimeOffset until)
    {
        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        return await context.Store.BackgroundJobs
            .RunAsync(tables => tables.YieldAsync(job.Key, job.Name, name, RowUpdate.ToMilliseconds(until)), deadline.OrStopped)
            .ConfigureAwait(false);
    }
}

/// <summary>The next attempt of a job.</summary>
/// <param name="Job">The job.</param>
/// <param name="Tries">The earlier attempts.</param>
/// <param name="Final">The failure for which the failure handler runs instead of the method; otherwise null.</param>
internal readonly record struct JobAttempt(WorkRow Job, MessageTries Tries, FinalFailure? Final);
