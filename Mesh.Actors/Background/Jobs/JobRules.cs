using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Names the state of a job, and decides what the other rows of its key mean for it. Pure.</summary>
/// <remarks>
/// Senders only add rows, so the rows of a key are a log. A cancellation applies to the jobs before it. Of the jobs between two
/// cancellations, the first exists, and the others are duplicates. A row whose sender was refused has no effect.
/// </remarks>
internal static class JobRules
{
    public static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    /// <summary>The run of a schedule keeps its record for longer, so that a monthly schedule still shows its last run.</summary>
    public static readonly TimeSpan ScheduleRetention = TimeSpan.FromDays(35);

    /// <summary>Returns the state of a job that has a row. The state follows from the row's attempts and times.</summary>
    public static MeshJobState GetState(DecodedMessage job, DateTimeOffset now) => job.GetState(now) switch
    {
        MessageState.Failed => MeshJobState.Failed,
        _ when job.Tried.UnknownEnds > 0 => MeshJobState.Running,
        MessageState.Retrying when job.Error is not null => MeshJobState.Retrying,
        _ => FindLaterTime(job, now) is null ? MeshJobState.Queued : MeshJobState.Scheduled,
    };

    /// <summary>Returns the time for which a job must still wait; null if it is due. The arguments decide, and not the row's time.</summary>
    public static DateTimeOffset? FindLaterTime(DecodedMessage job, DateTimeOffset now) =>
        job.Call?.Deferral is { IsImmediate: false, Due: { } due } && JobRows.ToMilliseconds(due) > now ? JobRows.ToMilliseconds(due) : null;

    /// <summary>Returns the first cancellation that applies to a job; null if there is none.</summary>
    public static MessageItem? FindCancellation(IReadOnlyList<MessageItem> rows, long number) =>
        rows.FirstOrDefault(row => row.Message is { Method: JobRows.CancelMethod, Tried.IsForbidden: false } && row.Message.Seq > number);

    /// <summary>Returns the other job that has the ID of a job; null if the job is no duplicate.</summary>
    /// <remarks>A duplicate whose transaction has committed late has the lower number, so a job that waits or has failed comes first.</remarks>
    public static MessageItem? FindOriginal(IReadOnlyList<MessageItem> rows, long number, DateTimeOffset now)
    {
        var original = rows
            .Where(row => !row.Message.Tried.IsForbidden && !JobRows.IsGeneratedKey(row.Key.Key))
            .TakeWhile(row => row.Message.Seq < number || row.Message.Method != JobRows.CancelMethod)
            .Reverse()
            .TakeWhile(row => row.Message.Method != JobRows.CancelMethod)
            .MinBy(row => (IsNew: !(row.Due > now || row.Message.Tried.Failures > 0), row.Message.Seq));
        return original?.Message.Seq == number ? null : original;
    }

    /// <summary>Returns the end of a job, with a record unless the service has turned records off.</summary>
    public static JobEnd CreateEnd(ServiceDefinition service, DurableKey key, DecodedMessage job, JobOutcome outcome)
    {
        var isScheduledRun = ScheduledRuns.FindDueTime(job.Call?.Context, key.Service, key.Key) is not null;
        var expires = outcome.Ended + (isScheduledRun ? ScheduleRetention : Retention);
        var attempts = job.FailuresBeforeRetry + outcome.Attempts;
        var record = new JobRecord(
            job.Method, EnumNames.Of(outcome.State), attempts, job.FindQueueTime(outcome.Ended), outcome.Started, outcome.Ended, expires);
        return new(key, job.Name, service.RecordsJobs ? record : null) { DropsDuplicates = job.IsDeferredJob && !JobRows.IsGeneratedKey(key.Key) };
    }
}

/// <summary>How a job has ended. See <see cref="JobRecord"/>.</summary>
internal readonly record struct JobOutcome(MeshJobState State, int Attempts, DateTimeOffset? Started, DateTimeOffset Ended);
