using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;

namespace Mesh.Hosting;

/// <summary>
/// Ends a replica that starts a Cluster Singleton, or Cluster Sharding, whose coordinator is a singleton. Akka.NET calls this plugin for each
/// new actor, before the actor's first message.
/// </summary>
internal sealed class SingletonRefusal(Action<int, string> exit) : ActorProducerPluginBase<ClusterSingletonManager>
{
    /// <summary>
    /// Replaces the list of plugins with a longer copy. Akka.NET's own actors are starting already, and its <c>Register</c> changes the list
    /// that they enumerate.
    /// </summary>
    public void AddTo(ActorProducerPipelineResolver resolver)
    {
        ref var plugins = ref GetPlugins(resolver);
        Volatile.Write(ref plugins, [.. plugins, this]);
    }

    public override void AfterIncarnated(ClusterSingletonManager actor, IActorContext context)
    {
        context.Stop(context.Self);
        exit(
            ExitCode.BadConfiguration,
            $"Cannot start {context.Self.Path.ToStringWithoutAddress()}: Cluster Singleton and Cluster Sharding need seed mode, because "
            + "replicas that cannot reach each other would each run the actor. Replace it with a typed service behind AddRoute, or use "
            + "UsePostgres and mesh.node.seeds instead of UsePostgresCluster.");
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_plugins")]
    private static extern ref List<IActorProducerPlugin> GetPlugins(ActorProducerPipelineResolver resolver);
}
