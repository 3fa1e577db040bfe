using System.Net;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Log messages about refused or closed connections: events 1550 to 1599 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ConnectionLog
{
    [LoggerMessage(
        1550,
        LogLevel.Warning,
        "Refused a connection from {Remote} to {Local}: {Why}. If the client is one of your nodes or tools, correct the cause. "
        + "Otherwise, block the client's access to this port.")]
    public static partial void ConnectionRefused(this ILogger log, EndPoint? remote, EndPoint? local, string why);

    [LoggerMessage(
        1551,
        LogLevel.Warning,
        "Closed a connection of {Peer} from {Remote} to {Local} after a protocol error: {Why}. "
        + "Check that the peer is a Mesh node of a compatible version.")]
    public static partial void ConnectionClosed(this ILogger log, string peer, EndPoint? remote, EndPoint? local, string why);
}
