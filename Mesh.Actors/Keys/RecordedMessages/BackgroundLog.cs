using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about background work that waits or fails: 2380 to 2389 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class BackgroundLog
{
    [LoggerMessage(
        2380,
        LogLevel.Information,
        "Background limit reached: the number of keys of '{Service}' that run messages or reminders is {Limit}, so other keys wait. "
        + "If the delay matters, raise the service's background-limit or add nodes")]
    public static partial void BackgroundLimitReached(this ILogger log, string service, int limit);

    [LoggerMessage(
        2381,
        LogLevel.Error,
        "Reminder keeps failing: '{Reminder}' of key '{Key}' of '{Service}' has failed at least {Failures} times in a row, and is still "
        + "being retried. \"pbm background errors\" shows the cause: fix the method, or cancel the reminder")]
    public static partial void ReminderKeepsFailing(this ILogger log, string service, string key, string reminder, int failures);

    [LoggerMessage(
        2382,
        LogLevel.Warning,
        "Mailbox blocked: messages to key '{Key}' of '{Service}' wait behind failed message {Number}, because message-order is strict. "
        + "Fix the cause of the failure. If the message is parked, use \"pbm state retry\" or \"pbm state drop\"")]
    public static partial void MailboxBlocked(this ILogger log, string service, string key, long number);

    [LoggerMessage(2384, LogLevel.Debug, "Key expired: '{Key}' of '{Service}' is deleted, because it has not changed for {ExpireAfter}")]
    public static partial void KeyExpired(this ILogger log, string service, string key, TimeSpan expireAfter);

    [LoggerMessage(
        2385,
        LogLevel.Warning,
        "Crash suspects found: messages or reminders were started without a recorded outcome. Their process may have ended, or their node "
        + "may have lost their key or the store. They run a few at a time at first, in case one of them crashes processes. The metric "
        + "mesh_state_suspects counts their keys. If a process has ended, find out why")]
    public static partial void SuspectsFound(this ILogger log);

    [LoggerMessage(2386, LogLevel.Information, "Crash suspects cleared: all messages and reminders ({Count}) ran without a crash")]
    public static partial void SuspectsCleared(this ILogger log, long count);

    [LoggerMessage(
        2387,
        LogLevel.Information,
        "Connection budget reached: background work uses its whole share of the application's connections ({Limit}), so the work of "
        + "'{Service}' waits. If the database has connections to spare, raise mesh.state.background-connections")]
    public static partial void ConnectionBudgetReached(this ILogger log, string service, int limit);
}
