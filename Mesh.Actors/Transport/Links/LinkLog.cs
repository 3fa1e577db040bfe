using Mesh.Primitives;
using Microsoft.Extensions.Logging;

namespace Mesh.Transport;

/// <summary>Log messages about connections between nodes: events 1500 to 1549 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class LinkLog
{
    /// <summary>A link was lost.</summary>
    public const int Lost = 1501;

    /// <summary>A link can't be established.</summary>
    public const int Missing = 1502;

    [LoggerMessage(1500, LogLevel.Information, "Connected to peer {Peer}. This node can send requests to the peer.")]
    public static partial void LinkUp(this ILogger log, NodeIdentity peer);

    [LoggerMessage(
        Lost,
        LogLevel.Warning,
        "Lost the connection to peer {Peer}: {Cause}. Requests for its keys go to other nodes, or wait if their service has strict "
        + "affinity. This node reconnects automatically. If the connection does not return, check the peer and the network.")]
    public static partial void LinkLost(this ILogger log, NodeIdentity peer, string cause);

    [LoggerMessage(
        Missing,
        LogLevel.Warning,
        "Cannot connect to peer {Peer}: {Cause}. This node keeps trying. Check that the peer is running, and that its data port "
        + "(mesh.node.data-port) is reachable.")]
    public static partial void LinkMissing(this ILogger log, NodeIdentity peer, string cause);

    [LoggerMessage(1503, LogLevel.Debug, "Connected to peer {Peer} on demand. The connection closes when it is idle.")]
    public static partial void PassingLinkUp(this ILogger log, NodeIdentity peer);

    [LoggerMessage(
        1504,
        LogLevel.Error,
        "Closed the connection to peer {Peer} after an unexpected exception. Report this as a bug in Mesh, and include the exception.")]
    public static partial void LinkFailed(this ILogger log, Exception fault, string peer);

    [LoggerMessage(1505, LogLevel.Debug, "Lost the incoming data plane connection from {Remote}: {Fault}")]
    public static partial void InboundLost(this ILogger log, string remote, string fault);

    [LoggerMessage(
        1506,
        LogLevel.Error,
        "Closed the incoming data plane connection from {Remote} after an unexpected exception. "
        + "Report this as a bug in Mesh, and include the exception.")]
    public static partial void InboundFailed(this ILogger log, Exception fault, string remote);

    [LoggerMessage(
        1507,
        LogLevel.Error,
        "Failed to write a request for service '{Service}' to a connection. Report this as a bug in Mesh, and include the exception.")]
    public static partial void RequestUnwritable(this ILogger log, Exception fault, string service);

    [LoggerMessage(
        1508,
        LogLevel.Information,
        "Disconnected from peer {Peer}, which is leaving the cluster: {Cause}. No action is needed.")]
    public static partial void LinkEnded(this ILogger log, NodeIdentity peer, string cause);
}
