using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the store of a node.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(2300, LogLevel.Information, "State store opened: the state of typed services is in {Store}")]
    public static partial void StoreOpened(this ILogger log, string store);

    [LoggerMessage(
        2301,
        LogLevel.Warning,
        "Waiting for the state store. The node is not ready until the store accepts writes, and keeps retrying. Cause: {Why}")]
    public static partial void StoreAwaited(this ILogger log, string why);

    [LoggerMessage(
        2302,
        LogLevel.Warning,
        "Failed to load or store the state of '{Service}'. Requests that need the store are delayed or rejected. A timeout can come "
        + "from the database, the network, or a node that lacks processor time (event 1410). Cause: {Why}")]
    public static partial void StoreNotReached(this ILogger log, string service, string why);

    [LoggerMessage(
        2303,
        LogLevel.Warning,
        "Commit discarded: another node has claimed a key of '{Service}', so the key is reloaded. No committed data is lost. This is "
        + "normal while keys move. If it persists, check whether two clusters share one database")]
    public static partial void ClaimLost(this ILogger log, string service);

    [LoggerMessage(
        2304,
        LogLevel.Error,
        "State store is not shared: '{Service}' is also offered by {Node}, which does not use this node's SQLite file. Requests that must "
        + "load a key are rejected. Give all nodes on one machine the same mesh.state.directory, or set mesh.state.postgres on all nodes")]
    public static partial void StoreNotShared(this ILogger log, string service, string node);

    [LoggerMessage(
        2305,
        LogLevel.Warning,
        "Commit outcome unknown: the store did not confirm a change to a key of '{Service}', so the key is reloaded. If this persists, "
        + "check the connection to the database, and its synchronous standbys if it has any")]
    public static partial void CommitInDoubt(this ILogger log, string service);

    [LoggerMessage(2344, LogLevel.Error, "Another cluster uses this node's store. Its nodes are {Nodes}. Requests are slower until that "
        + "cluster has stopped, because each request checks the store so that it does not use stale state. "
        + "To run identical replicas as one cluster, set mesh.cluster.postgres and no seeds. Otherwise, give all nodes the same "
        + "mesh.node.seeds, or give each cluster its own database or schema")]
    public static partial void StoreSharedWithAnotherCluster(this ILogger log, string nodes);

    [LoggerMessage(2345, LogLevel.Information, "The other cluster has stopped using this node's store. Requests run at their normal speed again")]
    public static partial void OtherClusterGone(this ILogger log);

    [LoggerMessage(2346, LogLevel.Warning, "Found two state files for this application. The node uses the file in {Directory}, and ignores "
        + "the file in {Ignored}. Delete the directory that you do not need, or choose one with mesh.state.directory")]
    public static partial void StateFileIgnored(this ILogger log, string directory, string ignored);

    [LoggerMessage(2347, LogLevel.Error, "The replicas have formed more than one cluster. This node is not in a cluster with {Nodes}. "
        + "Answers are correct, but slower. Check that the nodes can reach each other on mesh.node.port and mesh.node.data-port, "
        + "and that their actor systems have the same name")]
    public static partial void MultipleClusters(this ILogger log, string nodes);

    [LoggerMessage(2348, LogLevel.Information, "The replicas are in one cluster again")]
    public static partial void OneClusterAgain(this ILogger log);

    [LoggerMessage(2352, LogLevel.Warning, "Store queue is full or too slow: work of '{Service}' is delayed or rejected. The database is "
        + "reachable, but this node starts operations faster than they finish. Reduce the load or background-limit, or add capacity. "
        + "Cause: {Why}")]
    public static partial void StoreQueueFull(this ILogger log, string service, string why);

    [LoggerMessage(2355, LogLevel.Warning, "Waiting for Mesh 1.x nodes to stop. This node is not ready, has changed nothing, and starts by "
        + "itself after the last 1.x node has stopped. {Why}")]
    public static partial void StoreUpgradeAwaited(this ILogger log, string why);

    [LoggerMessage(2780, LogLevel.Warning, "Table changes were rolled back, so a method of '{Service}' must run again. {Reason}")]
    public static partial void TableChangesRolledBack(this ILogger log, Exception? exception, string service, string reason);

    [LoggerMessage(
        3420,
        LogLevel.Warning,
        "Too few PostgreSQL connections: {Nodes} nodes need {Needed} connections, and the limit is {MaxConnections}. The server "
        + "may refuse nodes and other clients. Raise max_connections or the connection limit of the role or the database, run fewer nodes, "
        + "or connect through a pooler such as PgBouncer")]
    public static partial void TooFewConnections(this ILogger log, int nodes, int needed, int maxConnections);
}
