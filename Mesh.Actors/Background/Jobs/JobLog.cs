using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about jobs: 3400 to 3409 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class JobLog
{
    [LoggerMessage(3400, LogLevel.Debug, "Duplicate job dropped: {Service} already has a job with the ID {Key}.")]
    public static partial void DuplicateJobDropped(this ILogger log, string service, string key);

    [LoggerMessage(
        3401, LogLevel.Warning,
        "Failed job blocks its ID: a new job of {Service} was dropped, because the failed job {Key} still exists. Retry, cancel or delete that job.")]
    public static partial void FailedJobBlocksId(this ILogger log, string service, string key);

    [LoggerMessage(
        3402, LogLevel.Warning,
        "Job lost its lease: the job {Key} of {Service} is told to stop. Either an operator has canceled it, or this node has not reached the "
        + "store for 30 seconds, and another node runs the job again.")]
    public static partial void JobLostLease(this ILogger log, string key, string service);

    [LoggerMessage(
        3403, LogLevel.Warning,
        "Jobs lack a database object: {Problem}. As the owner of Mesh's tables, run the script of `Mesh.Node --state-schema`, and grant the "
        + "privileges that it lists.")]
    public static partial void JobsLackObject(this ILogger log, string problem);
}
