using Akka.Actor;
using Akka.DistributedData;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>The replicator of the upstream entries. It shares neither data nor settings with the application's Distributed Data.</summary>
/// <remarks>This is an extension, so that the entries survive a restart of the actors that use them.</remarks>
internal sealed class UpstreamReplicator(IActorRef actor) : IExtension
{
    /// <summary>The name of the system actor, and of its settings in the section <c>akka</c>.</summary>
    public const string Name = "mesh-upstreams";

    private IActorRef Actor => actor;

    /// <summary>Returns the replicator, and starts it if it does not run yet.</summary>
    public static IActorRef Get(ActorSystem system) => system.WithExtension<UpstreamReplicator, Provider>().Actor;

    private sealed class Provider : ExtensionIdProvider<UpstreamReplicator>
    {
        public override UpstreamReplicator CreateExtension(ExtendedActorSystem system)
        {
            var settings = ReplicatorSettings.Create(MergedConfig.Create(
                system.Settings.Config.GetConfig($"akka.{Name}"), DistributedData.DefaultConfig().GetConfig("akka.cluster.distributed-data")));

            // Akka.NET's public API starts only one replicator, with the application's settings.
            var replicator = typeof(ReplicatorSettings).Assembly.GetType("Akka.DistributedData.Replicator", throwOnError: true);
            return new(system.SystemActorOf(Props.Create(replicator, settings).WithDispatcher(settings.Dispatcher), Name));
        }
    }
}
