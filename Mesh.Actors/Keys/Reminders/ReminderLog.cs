using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about reminders.</summary>
internal static partial class ReminderLog
{
    [LoggerMessage(
        2308,
        LogLevel.Warning,
        "Reminder failed: {Method} of '{Service}' failed for key '{Key}' (reminder '{Reminder}'), and is retried in {Pause}. If the "
        + "failure persists, fix the cause: {Why}")]
    public static partial void ReminderFailed(
        this ILogger log, Exception? exception, string service, string method, string key, string reminder, TimeSpan pause, string why);

    [LoggerMessage(
        2320,
        LogLevel.Warning,
        "Reminders and retries of failed messages are suspended, because mesh.state.hold-reminders is on. To resume them, restart the "
        + "nodes without that setting")]
    public static partial void RemindersHeld(this ILogger log);

    [LoggerMessage(
        2381,
        LogLevel.Error,
        "Reminder keeps failing: '{Reminder}' of key '{Key}' of '{Service}' has failed at least {Failures} times in a row, and is still "
        + "being retried. \"pbm background errors\" shows the cause: fix the method, or cancel the reminder")]
    public static partial void ReminderKeepsFailing(this ILogger log, string service, string key, string reminder, int failures);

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
