using Microsoft.Extensions.Logging;

namespace Mesh.FailureDetection;

/// <summary>Log messages about the health of peers and of this node: events 1400 to 1449 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class DetectionLog
{
    /// <summary>A peer became suspect.</summary>
    public const int Suspect = 1400;

    /// <summary>A peer became healthy again.</summary>
    public const int Well = 1401;

    [LoggerMessage(
        Suspect,
        LogLevel.Warning,
        "Peer {Peer} is Suspect (phi {Phi:0.0}, {Cause}): this node cannot confirm that the peer is working. "
        + "Requests for its keys go to other nodes, or wait if their service has strict affinity. "
        + "If the peer does not recover, check its process and the network.")]
    public static partial void PeerSuspect(this ILogger log, string peer, double phi, SuspicionCause cause);

    [LoggerMessage(
        Well,
        LogLevel.Information,
        "Peer {Peer} is Healthy (phi {Phi:0.0}): this node sends requests for the peer's keys to the peer. No action is needed.")]
    public static partial void PeerWell(this ILogger log, string peer, double phi);

    [LoggerMessage(
        1410,
        LogLevel.Warning,
        "This node is starved of processor time: {Starvation}. The node takes longer to detect failed peers. "
        + "Give the process more CPU, or look for code that blocks thread pool threads or causes long garbage collections.")]
    public static partial void NodeStarved(this ILogger log, string starvation);

    [LoggerMessage(
        1411,
        LogLevel.Information,
        "This node has recovered from processor starvation, and detects failed peers at normal speed. No action is needed.")]
    public static partial void NodeNotStarved(this ILogger log);
}
