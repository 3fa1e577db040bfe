using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>Log events about a store that is lost, missing or defective.</summary>
internal static partial class StoreWatchLog
{
    [LoggerMessage(
        2321,
        LogLevel.Warning,
        "This node has lost the state store, and accepts no requests. Fix the cause, and check the node's connection string. "
        + "Cause: {Why}")]
    public static partial void StoreLostAlone(this ILogger log, string why);

    [LoggerMessage(
        2322,
        LogLevel.Error,
        "The state store does not accept writes, so requests that change state fail. Check the database. Cause: {Why}")]
    public static partial void StoreTakesNoWrites(this ILogger log, string why);

    [LoggerMessage(2323, LogLevel.Information, "The state store accepts writes again. No action is needed")]
    public static partial void StoreTakesWritesAgain(this ILogger log);

    [LoggerMessage(2340, LogLevel.Error, "Rejecting requests for '{Service}'. The node keeps running because the quorum needs it. {Reason}")]
    public static partial void RequestsRejectedWithoutStore(this ILogger log, string service, string reason);

    [LoggerMessage(2341, LogLevel.Warning, "State is not stored on all nodes: '{Service}' is in memory on {Nodes}, and in a store on other "
        + "nodes. Keys that move between these nodes lose changes. Give all nodes the same mesh.state and the same settings for the service")]
    public static partial void StateNotStoredEverywhere(this ILogger log, string service, string nodes);

    [LoggerMessage(2342, LogLevel.Error, "Store maintenance keeps failing: task {Task}: {Error}. The node continues to retry the task")]
    public static partial void MaintenanceFailing(this ILogger log, string task, string error);

    [LoggerMessage(2343, LogLevel.Information, "Store maintenance has stopped failing: task {Task}")]
    public static partial void MaintenanceAlarmEnded(this ILogger log, string task);

    [LoggerMessage(2349, LogLevel.Warning, "Database objects need repair: {Defects}")]
    public static partial void StoreSchemaDefective(this ILogger log, string defects);

    [LoggerMessage(2350, LogLevel.Warning, "Database privileges are wider than those of mesh_state: {Privileges}")]
    public static partial void StorePrivilegesWider(this ILogger log, string privileges);

    [LoggerMessage(2351, LogLevel.Warning, "A long transaction slows down the store: {Transaction}")]
    public static partial void StoreSlowedByTransaction(this ILogger log, string transaction);
}
