using Mesh.Configuration;
using Microsoft.Extensions.Logging;

namespace Mesh.Membership;

/// <summary>Log events about finding a cluster: 1100 to 1199 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class BootstrapLog
{
    [LoggerMessage(
        1100,
        LogLevel.Information,
        "Waiting to join a cluster: {Why}. If this continues, check that a majority of the nodes in mesh.node.seeds are running and "
        + "reachable.")]
    public static partial void InNoCluster(this ILogger log, string why);

    [LoggerMessage(
        1101,
        LogLevel.Information,
        "Forms cluster {Cluster}: this node ({Member}) found no existing cluster, and starts a new one. "
        + "No action is needed, unless you expected this node to join a running cluster.")]
    public static partial void ClusterFormed(this ILogger log, ClusterId cluster, HostPort member);

    [LoggerMessage(
        1102,
        LogLevel.Information,
        "Joins cluster {Cluster}: this node found an existing cluster, and joins it through {Member}. No action is needed.")]
    public static partial void ClusterJoined(this ILogger log, ClusterId cluster, HostPort member);

    [LoggerMessage(
        1103,
        LogLevel.Warning,
        "Replacing an unreachable node: {Asker} is joining with the same name as the unreachable node at {Address}, so the unreachable "
        + "node is marked as Down. No action is needed, unless two machines have the same mesh.node.name.")]
    public static partial void NameTaken(this ILogger log, string asker, string address);

    [LoggerMessage(
        1104,
        LogLevel.Information,
        "Looking for a cluster in the database: {Why}. If this continues, check that the nodes can reach the database and each other.")]
    public static partial void ReplicaWaitsForCluster(this ILogger log, string why);

    [LoggerMessage(
        1105,
        LogLevel.Warning,
        "Refused a node of an incompatible Mesh version: {Asker} shares no protocol version with this node, as with Mesh 1.x and Mesh 2. "
        + "Stop that node, or upgrade it. See docs/releases/2.0.0.md.")]
    public static partial void IncompatibleNodeRefused(this ILogger log, string asker);
}
