using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about a service's own retry limits: 2630 to 2649 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class RetryLog
{
    [LoggerMessage(
        2630,
        LogLevel.Error,
        "Message keeps failing: {Method} of '{Service}' has failed at least {Failures} times for key '{Key}', and is still being retried. "
        + "Fix the cause: {Why}")]
    public static partial void MessageKeepsFailing(this ILogger log, string service, string method, string key, int failures, string why);

    [LoggerMessage(
        2631,
        LogLevel.Error,
        "Reminder occurrence skipped: '{Reminder}' of key '{Key}' of '{Service}' failed in attempt {Failures}, which is the limit of "
        + "reminder-attempts. The next occurrence is at {Next:O}. Fix the cause: {Why}")]
    public static partial void OccurrenceSkipped(
        this ILogger log, Exception? exception, string service, string key, string reminder, int failures, DateTimeOffset next, string why);

    [LoggerMessage(
        2632,
        LogLevel.Warning,
        "Last reminder attempt failed: '{Reminder}' of key '{Key}' of '{Service}' failed in attempt {Failures}, and becomes a parked "
        + "message. Fix the cause: {Why}")]
    public static partial void LastReminderAttemptFailed(
        this ILogger log, Exception? exception, string service, string key, string reminder, int failures, string why);
}
