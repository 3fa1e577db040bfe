using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Implements <see cref="MessageOptionsAttribute.UniqueOnlyWhileWaiting"/>. The method of the job that has the ID decides.</summary>
internal sealed class WaitingJobIds(DelayedMessages delayed, JobCounts counts)
{
    /// <summary>Makes the end of a job drop only the duplicates that were listed before its method began.</summary>
    public static void SpareLaterJobs(IAttemptScope context, JobAttempt attempt, KeyChanges changes)
    {
        if (changes.JobEnd is { DropsDuplicates: true } end && FindOptions(context, attempt.Job) is not null)
        {
            changes.JobEnd = end with { DropsDuplicates = false };
            var served = attempt.Final is null ? JobRules.FindDuplicates(attempt.Rows, attempt.Job.Seq, from: 0) : [];
            changes.Supersede(served.Select(row => row.Name));
        }
    }

    /// <summary>Discards the failed job that has the ID of a new job. Returns the remaining rows, and why the new job cannot begin.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async ValueTask<(IReadOnlyList<WorkRow> Rows, AttemptResult? Obstacle)> ReplaceFailedAsync(
        IAttemptScope context, JobAttempt attempt, KeyChanges changes)
    {
        var (key, rows, now) = (context.Key, attempt.Rows, context.Clock.GetUtcNow());
        if (attempt.Job is not { IsDeferredJob: true, Call: { } call }
            || JobRules.FindOriginal(rows, attempt.Job.Seq, now) is not { Failures: > 0 } original)
        {
            return (rows, null);
        }

        using var deadline = context.CreateDeadline(BackgroundTimeouts.Load);
        var failed = await new NamedMail(context.Store, key, Deferral.JobName, deadline).ReadAsync([original.Name])
            .Select(static found => found.Row).FirstOrDefaultAsync().ConfigureAwait(false);
        if (failed is null)
        {
            return (rows, AttemptResult.Wait(now)); // an operator has just removed that job
        }

        if (FindOptions(context, failed) is not { } options)
        {
            return (rows, null);
        }

        if (original.State != WorkState.Failed) // a retry serves the new job too, but a failure handler does not
        {
            var isForHandler = MailRetries.ForMessages(context.Served.Definition).With(options).IsExhausted(failed.Failures);
            return (rows, isForHandler ? AttemptResult.Wait(DelayRules.GetNextCheck(failed.Error?.At ?? now, now)) : null);
        }

        // A sender may remove only a job that it may send.
        var refusal = await delayed.CheckSenderAsync(context, call, changes).ConfigureAwait(false)
            ?? await delayed.AuthorizeAsync(context, call, failed.Call!.Value).ConfigureAwait(false);
        if (refusal is not null)
        {
            return (rows, AttemptResult.Fail(refusal.Value));
        }

        // The new job's record will replace this job's record.
        if (await context.Store.BackgroundJobs.EndAsync(new(key, failed.Name, Record: null), deadline.OrStopped).ConfigureAwait(false))
        {
            counts.Add(key.Service, MeshJobState.Discarded);
            context.Log.Of($"{key.Service} replaced").FailedJobReplaced(key.Service, key.Key, failed.Error?.Summary);
        }

        return ([.. rows.Where(row => row != original)], null);
    }

    private static MessageOptionsAttribute? FindOptions(IAttemptScope context, WorkRow job) =>
        context.Service.Class?.FindOptions(job.Method) is { UniqueOnlyWhileWaiting: true } options ? options : null;
}
