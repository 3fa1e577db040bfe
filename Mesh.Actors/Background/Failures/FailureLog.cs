using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about messages and jobs that fail or are postponed.</summary>
internal static partial class FailureLog
{
    [LoggerMessage(
        2306,
        LogLevel.Warning,
        "Message delivery failed: {Method} of '{Service}' failed for key '{Key}', and is retried in {Pause}. If the failure persists, fix "
        + "the cause: {Why}")]
    public static partial void MessageFailed(
        this ILogger log, Exception? exception, string service, string method, string key, TimeSpan pause, string why);

    [LoggerMessage(
        2307,
        LogLevel.Error,
        "Message parked (dead letter): message {Number} for {Method} of '{Service}' to key '{Key}' failed in attempt {Tries}, and will "
        + "not be retried automatically. Fix the cause, and then use \"pbm background retry\" or \"pbm background delete\". Cause: {Why}")]
    public static partial void MessageParked(
        this ILogger log, Exception? exception, string service, string method, string key, long number, int tries, string why);

    [LoggerMessage(
        2600,
        LogLevel.Error,
        "Forbidden message parked: message {Number} to '{Service}' ({Method}, key '{Key}') is not retried, and does not block later "
        + "messages. Remove it with \"pbm background delete\", or allow it and run \"pbm background retry\". Cause: {Why}")]
    public static partial void MessageForbidden(this ILogger log, long number, string service, string method, string key, string why);

    [LoggerMessage(
        2630,
        LogLevel.Error,
        "Message keeps failing: {Method} of '{Service}' has failed at least {Failures} times for key '{Key}', and is still being retried. "
        + "Fix the cause: {Why}")]
    public static partial void MessageKeepsFailing(this ILogger log, string service, string method, string key, int failures, string why);

    [LoggerMessage(
        2920, LogLevel.Information, "Work postponed: '{Work}' of key '{Key}' of '{Service}' runs again in {Delay}. {Why}")]
    public static partial void WorkPostponed(this ILogger log, string service, string key, string work, TimeSpan delay, string why);

    [LoggerMessage(
        2921,
        LogLevel.Warning,
        "Last message attempt failed: {Method} of '{Service}' failed in attempt {Failures} for key '{Key}'. The service's failure handler "
        + "runs next. Cause: {Why}")]
    public static partial void LastMessageAttemptFailed(
        this ILogger log, Exception? exception, string service, string method, string key, int failures, string why);

    [LoggerMessage(
        2922,
        LogLevel.Information,
        "Failed message handled: the failure handler of '{Service}' has removed message {Number} ({Method}) of key '{Key}'. Last error: {Why}")]
    public static partial void FailedMessageHandled(this ILogger log, string service, string method, string key, long number, string why);
}
