using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>Log events about messages from outside a key's commit: 2750 to 2779 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class SendLog
{
    [LoggerMessage(2750, LogLevel.Warning, "Sending to a service that no node offers: messages to '{Service}' wait in the store until a "
        + "node offers the service. Check the name in [MeshService], and that a node calls AddService for it")]
    public static partial void ReceiverNotOffered(this ILogger log, string service);
}
