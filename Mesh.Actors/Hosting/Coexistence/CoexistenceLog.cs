using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Log events about the application's own Akka.NET actors: 2950 to 2959 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class CoexistenceLog
{
    [LoggerMessage(
        2950,
        LogLevel.Warning,
        "Singleton in replica mode: {Path} is a Cluster Singleton or the coordinator of Cluster Sharding. Replicas that cannot reach each "
        + "other each run it. Use seed mode (mesh.node.seeds), or replace it with a typed service.")]
    public static partial void SingletonInReplicaMode(this ILogger log, string path);

    [LoggerMessage(
        2952,
        LogLevel.Warning,
        "The actors of ConfigureAkka are still starting. The node joins its cluster only afterward, so WithActors must not wait for a route, "
        + "a service or the cluster. Move such a wait to AddStartup.")]
    public static partial void ApplicationActorsTakeLong(this ILogger log);

    [LoggerMessage(
        2953,
        LogLevel.Information,
        "This node runs the application's Akka.NET actors in replica mode. Cluster Singleton and Cluster Sharding need seed mode. A node "
        + "refuses those that ConfigureAkka starts, but may not see one that starts later, or deep in a hierarchy.")]
    public static partial void ApplicationActorsOnReplica(this ILogger log);
}
