using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about message IDs and late events: 2790 to 2799 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class DeliveryWarningLog
{
    [LoggerMessage(2792, LogLevel.Warning, "Event arrived after a later reminder: {Service}/{Key} receives an event of '{Topic}' that was "
        + "published at {Published:O}, but has already run a reminder that was due at {Due:O}. If the order matters, send a message to "
        + "the key instead of an event")]
    public static partial void ReminderOvertookEvent(
        this ILogger log, string service, string key, string topic, DateTimeOffset published, DateTimeOffset due);

    [LoggerMessage(2793, LogLevel.Warning, "Send IDs may expire before the retry: Mesh cannot extend the retention of all IDs that a message "
        + "to {Service}/{Key} has sent with, because {Why}. If the message waits for longer than the inbox keeps those IDs, its retry "
        + "sends again. Set mesh.state.inbox-retention to more than the longest delay of RetryLater")]
    public static partial void SendIdsMayExpire(this ILogger log, string service, string key, string why);
}
