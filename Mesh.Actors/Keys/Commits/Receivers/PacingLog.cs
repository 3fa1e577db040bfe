using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about floods of workflow starts: 2800 to 2809 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class PacingLog
{
    [LoggerMessage(2800, LogLevel.Information, "Sent starts are queued: starts or signals for '{Service}' are sent faster than they run. "
        + "They wait in the store, and the sends take turns. To see the backlog, run \"pbm background status\"")]
    public static partial void SendsQueued(this ILogger log, string service);

    [LoggerMessage(2801, LogLevel.Information, "Starts of a partition are queued: {Count} starts of '{Service}' wait on this node for "
        + "the partition '{Partition}'. The partitions take turns. Make fewer calls at a time, or send the starts")]
    public static partial void PartitionQueued(this ILogger log, int count, string service, string partition);

    [LoggerMessage(2802, LogLevel.Warning, "Starts are slowed down: instances of '{Service}' wait, because the limit '{Limit}' has had "
        + "many unread messages for five seconds or longer. Check the load of the nodes, and run \"pbm background status\"")]
    public static partial void LimitBehind(this ILogger log, string service, string limit);
}
