using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about the IDs and the cancellations of jobs: 2964 to 2969 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class JobIdLog
{
    [LoggerMessage(2965, LogLevel.Information, "Job canceled: no further attempt of the job {Key} of {Service} begins, and no failure handler runs.")]
    public static partial void BegunJobCanceled(this ILogger log, string key, string service);

    [LoggerMessage(
        2966, LogLevel.Warning,
        "Attempt of a canceled job has failed: the job {Key} of {Service} was canceled, or has ended on another node. Cause: {Detail}")]
    public static partial void CanceledAttemptFailed(this ILogger log, Exception? exception, string key, string service, string detail);

    [LoggerMessage(
        2967, LogLevel.Warning,
        "Failed job replaced: a new job of {Service} has taken the ID {Key}, so the failed job was discarded. Its last error: {Error}")]
    public static partial void FailedJobReplaced(this ILogger log, string service, string key, string? error);
}
