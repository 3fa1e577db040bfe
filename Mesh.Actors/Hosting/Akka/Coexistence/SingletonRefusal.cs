using Akka.Actor;
using Akka.Cluster.Tools.Singleton;

namespace Mesh.Hosting;

/// <summary>
/// Ends a replica that starts a Cluster Singleton, or Cluster Sharding, whose coordinator is a singleton. Akka.NET calls this plugin for each
/// new actor, before the actor's first message.
/// </summary>
internal sealed class SingletonRefusal(Action<int, string> exit) : ActorProducerPluginBase<ClusterSingletonManager>
{
    public override void AfterIncarnated(ClusterSingletonManager actor, IActorContext context)
    {
        context.Stop(context.Self);
        exit(
            ExitCode.BadConfiguration,
            $"Cannot start {context.Self.Path.ToStringWithoutAddress()}: Cluster Singleton and Cluster Sharding need seed mode, because "
            + "replicas that cannot reach each other would each run the actor. Replace it with a typed service behind AddRoute, or use "
            + "UsePostgres and mesh.node.seeds instead of UsePostgresCluster.");
    }
}
