using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the load on the database: 2830 to 2849 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class CapacityLog
{
    [LoggerMessage(
        2830,
        LogLevel.Warning,
        "Bulk deletion failed: the ended instances of '{Service}' are deleted one at a time, which is slower. If this continues, fix the "
        + "cause: {Why}")]
    public static partial void BulkDeletionFailed(this ILogger log, string service, string why);

    [LoggerMessage(
        2831,
        LogLevel.Warning,
        "Connection budget exceeded: a method of '{Service}' has waited for half of its remaining time for a place in the budget "
        + "({Limit}). The method exceeds the budget or runs again, and the service's messages now keep their places until they end. "
        + "Shorten the transactions, or lower the service's background-limit")]
    public static partial void ConnectionBudgetExceeded(this ILogger log, string service, int limit);
}
