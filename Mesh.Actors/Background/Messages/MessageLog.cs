using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about mailboxes that wait or are blocked.</summary>
internal static partial class MessageLog
{
    [LoggerMessage(
        2312,
        LogLevel.Error,
        "Failed to load key '{Key}' of '{Service}', so its requests fail, and its messages and reminders do not run. Deploy the version "
        + "that wrote the data, or correct the data with \"pbm state export\" and \"pbm state import\". Cause: {Why}")]
    public static partial void KeyUnreadable(this ILogger log, string service, string key, string why);

    [LoggerMessage(
        2380,
        LogLevel.Information,
        "Background limit reached: the number of keys of '{Service}' that run messages or reminders is {Limit}, so other keys wait. "
        + "If the delay matters, raise the service's background-limit or add nodes")]
    public static partial void BackgroundLimitReached(this ILogger log, string service, int limit);

    [LoggerMessage(
        2382,
        LogLevel.Warning,
        "Mailbox blocked: messages to key '{Key}' of '{Service}' wait behind failed message {Number}, because message-order is strict. "
        + "Fix the cause of the failure. If the message is parked, use \"pbm background retry\" or \"pbm background delete\"")]
    public static partial void MailboxBlocked(this ILogger log, string service, string key, long number);

    [LoggerMessage(2792, LogLevel.Warning, "Event arrived after a later reminder: {Service}/{Key} receives an event of '{Topic}' that was "
        + "published at {Published:O}, but has already run a reminder that was due at {Due:O}. If the order matters, send a message to "
        + "the key instead of an event")]
    public static partial void ReminderOvertookEvent(
        this ILogger log, string service, string key, string topic, DateTimeOffset published, DateTimeOffset due);

    [LoggerMessage(
        2972,
        LogLevel.Warning,
        "Job waits for an abandoned method: the job '{Key}' of {Service} stays running until that method returns, so that no other attempt "
        + "with its ID, and no other run of its schedule, overlaps with it. If the method never returns, restart this node.")]
    public static partial void JobAwaitsAbandonedAttempt(this ILogger log, string key, string service);
}
