using Microsoft.Extensions.Logging;

namespace Mesh.Persistence;

/// <summary>Log events about the application's tables and transactions: 2775 to 2789 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class TableLog
{
    [LoggerMessage(2775, LogLevel.Warning, "A rolled-back change of an entity is not stored: a method of '{Service}' changed {Entity} in "
        + "a transaction or savepoint that was rolled back, and the context still tracks that entity. Assigning the same values again has "
        + "no effect, but the method's other changes are committed. Call ChangeTracker.Clear() after the rollback, and load the entity "
        + "again to repeat the change")]
    public static partial void RolledBackChangeNotStored(this ILogger log, string entity, string service);

    [LoggerMessage(2780, LogLevel.Warning, "Table changes were rolled back, so a method of '{Service}' must run again. {Reason}")]
    public static partial void TableChangesRolledBack(this ILogger log, Exception? exception, string service, string reason);

    [LoggerMessage(2781, LogLevel.Warning, "Failed to dispose of the scope of a call to '{Service}', or to run its transaction "
        + "interceptors. The call's outcome is not affected")]
    public static partial void ScopeDisposalFailed(this ILogger log, Exception exception, string service);

    [LoggerMessage(2786, LogLevel.Warning, "Earlier row was rolled back: a method of '{Service}' changed {Entity} before a transaction "
        + "or savepoint, but saved the change inside it. To keep the change, call SaveChanges first. Otherwise, make it inside the transaction")]
    public static partial void EarlierChangeRolledBack(this ILogger log, string entity, string service);

    [LoggerMessage(2788, LogLevel.Warning, "RollbackToSavepoint has discarded an unsaved message: '{Method}' to '{Service}'. Unsaved "
        + "rows stay in the context. If you save those rows, send the message again")]
    public static partial void SavepointDiscardedMessage(this ILogger log, string method, string service);

    [LoggerMessage(2789, LogLevel.Warning, "A rollback to a savepoint has kept an unsaved message: '{Method}' to '{Service}'. Mesh cannot "
        + "follow savepoints, because the context replaces IRelationalTransactionFactory. To discard the message, call "
        + "ChangeTracker.Clear()")]
    public static partial void SavepointNotFollowed(this ILogger log, string method, string service);
}
