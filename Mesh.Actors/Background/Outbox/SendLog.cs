using Microsoft.Extensions.Logging;

namespace Mesh.Background;

/// <summary>Log events about messages from outside a key's commit: 2750 to 2774 of <c>docs/reference/log-events.md</c>.</summary>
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
}
