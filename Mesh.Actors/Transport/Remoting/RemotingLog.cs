using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Log messages about the control plane: events 1900 to 1999 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class RemotingLog
{
    [LoggerMessage(
        1900,
        LogLevel.Warning,
        "Dropped a message from another actor system at {At}: {What}. The message has an unaccepted type or the wrong recipient. "
        + "Check what connects to mesh.node.port, and list your own serializers in mesh.remoting.serializers.")]
    public static partial void MessageDropped(this ILogger log, string at, string what);

    [LoggerMessage(
        1901,
        LogLevel.Warning,
        "Dropped an actor selection from another actor system: {Path} is not a trusted path. Start your actors in ConfigureAkka, or add "
        + "the path to akka.remote.trusted-selection-paths on this node.")]
    public static partial void SelectionDropped(this ILogger log, string path);
}
