using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the application's tables and transactions: 2775 to 2789 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class TableLog
{
    [LoggerMessage(2780, LogLevel.Warning, "Table changes were rolled back, so a method of '{Service}' must run again. {Reason}")]
    public static partial void TableChangesRolledBack(this ILogger log, Exception? exception, string service, string reason);

    [LoggerMessage(2781, LogLevel.Warning, "Failed to dispose of the scope of a call to '{Service}', or to run its transaction "
        + "interceptors. The call's outcome is not affected")]
    public static partial void ScopeDisposalFailed(this ILogger log, Exception exception, string service);
}
