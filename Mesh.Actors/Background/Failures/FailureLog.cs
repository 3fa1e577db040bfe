using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about postponed work and failure handlers: 2920 to 2939 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class FailureLog
{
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
