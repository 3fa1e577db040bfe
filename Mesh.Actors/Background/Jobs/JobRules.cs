using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Creates the records of jobs that have ended. Pure.</summary>
internal static class JobRules
{
    public static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    /// <summary>The run of a schedule keeps its record for longer, so that a monthly schedule still shows its last run.</summary>
    public static readonly TimeSpan ScheduleRetention = TimeSpan.FromDays(35);

    /// <summary>Returns the end of a job, with a record unless the service has turned records off.</summary>
    public static JobEnd CreateEnd(ServiceDefinition service, WorkRow job, JobOutcome outcome)
    {
        var key = job.Key;
        var isScheduledRun = ScheduledRuns.FindDueTime(job.Call?.Context, key.Service, key.Key) is not null;
        var expires = outcome.Ended + (isScheduledRun ? ScheduleRetention : Retention);
        var attempts = job.FailuresBeforeRetry + outcome.Attempts;
        var record = new JobRecord(
            job.Method, EnumNames.Of(outcome.State), attempts, job.FindSendTime(outcome.Ended), outcome.Started, outcome.Ended, expires);
        return new(key, job.Name, service.RecordsJobs ? record : null);
    }
}

/// <summary>How a job has ended. See <see cref="JobRecord"/>.</summary>
internal readonly record struct JobOutcome(MeshJobState State, int Attempts, DateTimeOffset? Started, DateTimeOffset Ended);
