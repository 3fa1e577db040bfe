using Mesh.Configuration;
using Mesh.Contracts;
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

    /// <summary>Translates the state of a job's row for the application.</summary>
    /// <remarks>
    /// The row's state lacks two facts: that a key has started the job, and a delay for which no node has postponed the row yet.
    /// </remarks>
    /// <param name="job">The job.</param>
    /// <param name="isDelayed">Whether the job must still wait for its time. A key that has taken such a job only postpones it.</param>
    /// <param name="now">The current time.</param>
    public static MeshJobState ToJobState(WorkRow job, bool isDelayed, DateTimeOffset now) => job.GetState(now) switch
    {
        WorkState.Failed => MeshJobState.Failed,
        WorkState.Retrying when !job.IsStarted && job.Error is not null => MeshJobState.Retrying,
        _ when isDelayed => MeshJobState.Scheduled,
        _ => job.IsStarted ? MeshJobState.Running : MeshJobState.Queued,
    };

    /// <summary>Returns the time for which a job must still wait; null if it is due. The arguments decide, and not the row's time.</summary>
    public static DateTimeOffset? FindLaterTime(WorkRow job, DateTimeOffset now) =>
        job.Call?.Deferral is { IsImmediate: false, Due: { } due } && JobRows.ToMilliseconds(due) > now ? JobRows.ToMilliseconds(due) : null;

    /// <summary>Returns the first cancellation that applies to a job; null if there is none.</summary>
    public static WorkRow? FindCancellation(IReadOnlyList<WorkRow> rows, long number) =>
        rows.FirstOrDefault(row => row is { IsJobCancellation: true, IsForbidden: false } && row.Seq > number);

    /// <summary>Returns the other job that has the ID of a job; null if the job is no duplicate.</summary>
    /// <remarks>A duplicate whose transaction has committed late has the lower number, so a job that waits or has failed comes first.</remarks>
    public static WorkRow? FindOriginal(IReadOnlyList<WorkRow> rows, long number, DateTimeOffset now)
    {
        var original = rows
            .Where(row => !row.IsForbidden && !row.HasGeneratedKey)
            .TakeWhile(row => row.Seq < number || !row.IsJobCancellation)
            .Reverse()
            .TakeWhile(row => !row.IsJobCancellation)
            .MinBy(row => (IsNew: !(row.Due > now || row.Failures > 0), row.Seq));
        return original?.Seq == number ? null : original;
    }

    /// <summary>Returns the other jobs with the ID of a job, from a number up to the next cancellation.</summary>
    public static IEnumerable<WorkRow> FindDuplicates(IReadOnlyList<WorkRow> rows, long number, long from) => rows
        .Where(row => !row.IsForbidden)
        .TakeWhile(row => row.Seq < number || !row.IsJobCancellation)
        .Where(row => row.IsDeferredJob && row.Seq >= from && row.Seq != number);

    /// <summary>Returns the end of a job, with a record unless the service has turned records off.</summary>
    public static JobEnd CreateEnd(ServiceDefinition service, WorkRow job, JobOutcome outcome)
    {
        var key = job.Key;
        var isScheduledRun = ScheduledRuns.FindDueTime(job.Call?.Context, key.Service, key.Key) is not null;
        var expires = outcome.Ended + (isScheduledRun ? ScheduleRetention : Retention);
        var attempts = job.FailuresBeforeRetry + outcome.Attempts;
        var record = new JobRecord(
            job.Method, EnumNames.Of(outcome.State), attempts, job.FindQueueTime(outcome.Ended), outcome.Started, outcome.Ended, expires);
        return new(key, job.Name, service.RecordsJobs ? record : null) { DropsDuplicates = job.IsDeferredJob && !job.HasGeneratedKey };
    }
}

/// <summary>How a job has ended. See <see cref="JobRecord"/>.</summary>
internal readonly record struct JobOutcome(MeshJobState State, int Attempts, DateTimeOffset? Started, DateTimeOffset Ended);
