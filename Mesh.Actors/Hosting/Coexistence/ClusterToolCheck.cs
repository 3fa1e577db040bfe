using Akka.Actor;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Refuses or reports Cluster Singleton and Cluster Sharding where they cannot work. Thread-safe.</summary>
/// <param name="log">The node's log.</param>
/// <param name="isReplica">Whether the application runs in replica mode, even if a test has given it seeds.</param>
internal sealed class ClusterToolCheck(ILogger log, bool isReplica)
{
    private readonly Lock _gate = new();
    private string[] _reported = [];

    public bool IsReplica => isReplica;

    /// <summary>Returns the errors that stop the start of a node with <c>ConfigureAkka</c>.</summary>
    public IEnumerable<string> FindErrors(ActorSystem system) => !isReplica ? [] : ClusterTools.FindSingletons(system).Select(path =>
        $"Cannot start {path}: Cluster Singleton and Cluster Sharding need seed mode, because replicas that cannot reach each other would "
        + "each run the actor. Replace it with a typed service behind AddRoute, or use UsePostgres and mesh.node.seeds instead of "
        + "UsePostgresCluster.");

    /// <summary>Warns once of each actor that was started outside <c>ConfigureAkka</c>. With a single node, such a program is correct.</summary>
    public void Warn(ActorSystem system)
    {
        string[] found = isReplica ? [.. ClusterTools.FindSingletons(system)] : [];
        lock (_gate)
        {
            Array.ForEach([.. found.Except(_reported)], log.SingletonInReplicaMode);
            _reported = found;
        }
    }
}
