using Akka.Actor;
using Akka.Cluster.Tools.Singleton;

namespace Mesh.Hosting;

/// <summary>
/// Sees each start of a Cluster Singleton or a shard region, and refuses or reports it where it cannot work. Akka.NET calls this plugin
/// after the actor's constructor. Sharding runs its coordinator as a singleton.
/// </summary>
/// <param name="runtime">The node.</param>
/// <param name="isReplica">Whether the application runs in replica mode, even if a test has given it seeds.</param>
/// <param name="hasConfigureAkka">Without <c>ConfigureAkka</c>, a program may be older than this check, and only gets warnings.</param>
internal sealed class ClusterToolGuard(MeshRuntime runtime, bool isReplica, bool hasConfigureAkka) : IActorProducerPlugin
{
    private const string ShardRegion = "Akka.Cluster.Sharding.ShardRegion";

    /// <summary>Whether the application references Akka.Cluster.Sharding, which Mesh does not.</summary>
    public static bool HasSharding => Type.GetType($"{ShardRegion}, Akka.Cluster.Sharding") is not null;

    public void Watch(ActorSystem system)
    {
        ((ExtendedActorSystem)system).ActorPipelineResolver.Register(this);
        if (isReplica && hasConfigureAkka)
        {
            runtime.Node.Log.ApplicationActorsOnReplica();
        }
    }

    public bool CanBeAppliedTo(Type actorType) =>
        isReplica ? actorType == typeof(ClusterSingletonManager) : !hasConfigureAkka && actorType.FullName == ShardRegion;

    public void AfterIncarnated(ActorBase actor, IActorContext context)
    {
        var path = context.Self.Path.ToStringWithoutAddress();
        if (!isReplica)
        {
            runtime.Node.Log.ShardsNotSpread(path);
        }
        else if (!hasConfigureAkka)
        {
            runtime.Node.Log.SingletonInReplicaMode(path);
        }
        else
        {
            context.Stop(context.Self);
            runtime.End(
                ExitCode.BadConfiguration,
                $"Cannot start {path}: Cluster Singleton and Cluster Sharding need seed mode, because replicas that cannot reach each other "
                + "would each run the actor. Replace it with a typed service behind AddRoute, or use UsePostgres and mesh.node.seeds "
                + "instead of UsePostgresCluster.");
        }
    }

    public void BeforeIncarnated(ActorBase actor, IActorContext context)
    {
    }
}
