using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.Logging;

namespace Mesh.Membership;

/// <summary>Log events about members and rings: 1200 to 1299 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class MembershipLog
{
    [LoggerMessage(1200, LogLevel.Information, "Cluster member {Member} at {Address} is {Status}")]
    public static partial void MemberChanged(this ILogger log, string member, Address address, MemberStatus status);

    [LoggerMessage(
        1201,
        LogLevel.Warning,
        "Cluster member {Member} at {Address} is Down ({Why}). Its keys move to other nodes when the cluster removes the member. "
        + "The member must be restarted to join the cluster again.")]
    public static partial void MemberDowned(this ILogger log, string member, Address address, string why);

    [LoggerMessage(1202, LogLevel.Information, "Cluster member {Member} at {Address} was removed from the cluster: {Why}")]
    public static partial void MemberRemoved(this ILogger log, string member, Address address, string why);

    [LoggerMessage(
        1203,
        LogLevel.Warning,
        "Cluster member {Member} is unreachable, according to the cluster's failure detector. "
        + "If the member stays unreachable, the cluster removes one side of the partition and moves its keys. "
        + "Check the member's process and the network.")]
    public static partial void MemberUnreachable(this ILogger log, string member);

    [LoggerMessage(
        1204,
        LogLevel.Information,
        "Cluster member {Member} is reachable again, according to the cluster's failure detector. No action is needed.")]
    public static partial void MemberReachable(this ILogger log, string member);

    [LoggerMessage(
        1210,
        LogLevel.Information,
        "Key ownership changed: hash ring {Digest} of {Services} (local version {Version}) has the nodes {Members}; {Moves}. "
        + "No action is needed.")]
    public static partial void RingChanged(this ILogger log, string digest, string services, long version, string members, string moves);

    [LoggerMessage(1211, LogLevel.Warning, "{Alarm}")]
    public static partial void RingsDisagree(this ILogger log, string alarm);

    [LoggerMessage(1212, LogLevel.Information, "Ring disagreement resolved for service {Service} with {Nodes}. No action is needed.")]
    public static partial void RingsAgree(this ILogger log, string service, string nodes);

    [LoggerMessage(
        1213,
        LogLevel.Warning,
        "Removal postponed by {Seconds} s: the members {Members} are unreachable, but at least one of them is still running. "
        + "Check the network between the nodes.")]
    public static partial void RemovalPostponed(this ILogger log, double seconds, string members);

    [LoggerMessage(
        1214,
        LogLevel.Warning,
        "Another application is in this cluster: the member {Member} runs {OtherApplication}, and this node runs {Application}. "
        + "If they belong together, set the same mesh.cluster.name in both. Otherwise, give each application its own database or schema.")]
    public static partial void OtherApplicationJoined(this ILogger log, string member, string otherApplication, string application);

    [LoggerMessage(
        1216,
        LogLevel.Warning,
        "Removing a dead member: {Member} has been unreachable for {Seconds} s, and has not written its row in the table mesh_node in "
        + "that time. Check why its process has stopped.")]
    public static partial void DeadMemberDowned(this ILogger log, string member, double seconds);
}
