using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about jobs.</summary>
internal static partial class JobLog
{
    [LoggerMessage(2965, LogLevel.Information, "Job canceled: no further attempt of the job {Key} of {Service} begins, and no failure handler runs.")]
    public static partial void BegunJobCanceled(this ILogger log, string key, string service);

    [LoggerMessage(
        2966, LogLevel.Warning,
        "Attempt of a canceled job has failed: the job {Key} of {Service} was canceled or replaced, or has ended on another node. Cause: {Detail}")]
    public static partial void CanceledAttemptFailed(this ILogger log, Exception? exception, string key, string service, string detail);

    [LoggerMessage(
        2967, LogLevel.Warning,
        "Failed job replaced: a new job of {Service} has taken the ID {Key}, so the failed job is gone. Its last error: {Error}")]
    public static partial void FailedJobReplaced(this ILogger log, string service, string key, string? error);

    [LoggerMessage(3400, LogLevel.Debug, "Duplicate job dropped: {Service} is running an equal job with the ID {Key}.")]
    public static partial void DuplicateJobDropped(this ILogger log, string service, string key);

    [LoggerMessage(
        3402, LogLevel.Warning,
        "Job lost its lease: the job {Key} of {Service} is told to stop. This node has not reached the store for 30 seconds, and another "
        + "node runs the job again.")]
    public static partial void JobLostLease(this ILogger log, string key, string service);
}
