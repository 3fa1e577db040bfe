using Microsoft.Extensions.Logging;

namespace Mesh.Keys;

/// <summary>Log events about the configuration and maintenance of the store: 2340 to 2359 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class StoreLog
{
    [LoggerMessage(2340, LogLevel.Error, "Rejecting requests for '{Service}'. The node keeps running because the quorum needs it. {Reason}")]
    public static partial void RequestsRejectedWithoutStore(this ILogger log, string service, string reason);

    [LoggerMessage(2341, LogLevel.Warning, "State is not stored on all nodes: '{Service}' is in memory on {Nodes}, and in a store on other "
        + "nodes. Keys that move between these nodes lose changes. Give all nodes the same mesh.state and the same settings for the service")]
    public static partial void StateNotStoredEverywhere(this ILogger log, string service, string nodes);

    [LoggerMessage(2342, LogLevel.Error, "Store maintenance keeps failing: job {Job}: {Error}. The node continues to retry the job")]
    public static partial void MaintenanceFailing(this ILogger log, string job, string error);

    [LoggerMessage(2343, LogLevel.Information, "Store maintenance has stopped failing: job {Job}")]
    public static partial void MaintenanceAlarmEnded(this ILogger log, string job);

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

    [LoggerMessage(2349, LogLevel.Warning, "Database objects need repair: {Defects}")]
    public static partial void StoreSchemaDefective(this ILogger log, string defects);

    [LoggerMessage(2350, LogLevel.Warning, "Database privileges are wider than those of mesh_state: {Privileges}")]
    public static partial void StorePrivilegesWider(this ILogger log, string privileges);

    [LoggerMessage(2351, LogLevel.Warning, "A long transaction slows down the store: {Transaction}")]
    public static partial void StoreSlowedByTransaction(this ILogger log, string transaction);

    [LoggerMessage(2352, LogLevel.Warning, "Store queue is full or too slow: work of '{Service}' is delayed or rejected. The database is "
        + "reachable, but this node starts operations faster than they finish. Reduce the load or background-limit, or add capacity. "
        + "Cause: {Why}")]
    public static partial void StoreQueueFull(this ILogger log, string service, string why);

    [LoggerMessage(2353, LogLevel.Information, "The test has overridden the application's database, so the node uses {Database}")]
    public static partial void TestDatabaseChosen(this ILogger log, string database);

    [LoggerMessage(2354, LogLevel.Warning, "The test's node may be using a development database: {Database}, because {Why}. The node "
        + "runs the messages and jobs that wait there. {Remedy}")]
    public static partial void TestDatabaseNotOverridden(this ILogger log, string database, string why, string remedy);

    [LoggerMessage(2355, LogLevel.Warning, "Waiting for Mesh 1.x nodes to stop. This node is not ready, has changed nothing, and starts by "
        + "itself after the last 1.x node has stopped. {Why}")]
    public static partial void StoreUpgradeAwaited(this ILogger log, string why);
}
