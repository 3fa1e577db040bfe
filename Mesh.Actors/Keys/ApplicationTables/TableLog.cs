using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the application's tables and their connections.</summary>
internal static partial class TableLog
{
    [LoggerMessage(
        2387,
        LogLevel.Information,
        "Connection budget reached: background work uses its whole share of the application's connections ({Limit}), so the work of "
        + "'{Service}' waits. If the database has connections to spare, raise mesh.state.background-connections")]
    public static partial void ConnectionBudgetReached(this ILogger log, string service, int limit);

    [LoggerMessage(2781, LogLevel.Warning, "Failed to dispose of the scope of a call to '{Service}', or to run its transaction "
        + "interceptors. The call's outcome is not affected")]
    public static partial void ScopeDisposalFailed(this ILogger log, Exception exception, string service);

    [LoggerMessage(
        2831,
        LogLevel.Warning,
        "Connection budget exceeded: a method of '{Service}' has waited for half of its remaining time for a place in the budget "
        + "({Limit}). The method exceeds the budget or runs again, and the service's messages now keep their places until they end. "
        + "Shorten the transactions, or lower the service's background-limit")]
    public static partial void ConnectionBudgetExceeded(this ILogger log, string service, int limit);
}
