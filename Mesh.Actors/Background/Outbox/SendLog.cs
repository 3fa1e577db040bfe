using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about messages from outside a key's commit.</summary>
internal static partial class SendLog
{
    [LoggerMessage(2750, LogLevel.Warning, "Sending to a service that no node offers: messages to '{Service}' wait in the store until a "
        + "node offers the service. Check the name in [MeshService], and that a node calls AddService for it")]
    public static partial void ReceiverNotOffered(this ILogger log, string service);

    [LoggerMessage(2760, LogLevel.Warning, "Messages were never saved: a DbContext was disposed of without SaveChanges after {Count} "
        + "messages, which are not sent. The last one was '{Method}' to '{Service}'. Call SaveChanges after db.Messages(), unless the "
        + "operation was abandoned on purpose")]
    public static partial void MessagesNotSaved(this ILogger log, int count, string method, string service);

    [LoggerMessage(2764, LogLevel.Information, "Message discarded: '{Method}' to '{Service}' was sent in a transaction that was not "
        + "committed")]
    public static partial void MessageRolledBack(this ILogger log, string method, string service);

    [LoggerMessage(2793, LogLevel.Warning, "Send IDs may expire before the retry: Mesh cannot extend the retention of all IDs that a message "
        + "to {Service}/{Key} has sent with, because {Why}. If the message waits for longer than the inbox keeps those IDs, its retry "
        + "sends again. Set mesh.state.inbox-retention to more than the longest delay of RetryLater")]
    public static partial void SendIdsMayExpire(this ILogger log, string service, string key, string why);
}
