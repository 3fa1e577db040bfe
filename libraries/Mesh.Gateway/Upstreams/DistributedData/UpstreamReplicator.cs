using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>The replicator of the upstream entries. It shares neither data nor settings with the application's Distributed Data.</summary>
internal static class UpstreamReplicator
{
    /// <summary>
    /// Each gossip round sends at most <c>max-delta-elements</c> buckets, because more would not fit into one message. A new node reads all
    /// buckets directly (<see cref="CatchUpActor"/>).
    /// </summary>
    private const string Gossip = "gossip-interval = 1s, notify-subscribers-interval = 200ms, max-delta-elements = 4";

    /// <summary>Starts the replicator as a system actor, so that the entries survive a restart of the actors that use them.</summary>
    /// <param name="system">The node's actor system.</param>
    /// <param name="store">See <see cref="HttpOptions.Store"/>.</param>
    public static IActorRef Start(ExtendedActorSystem system, string store)
    {
        var settings = ReplicatorSettings.Create(MergedConfig.Create(
            ConfigurationFactory.ParseString($"{Gossip}\n{BuildDurableSettings(store)}"),
            DistributedData.DefaultConfig().GetConfig("akka.cluster.distributed-data")));

        // Akka.NET's public API starts only one replicator, with the application's settings.
        var replicator = typeof(ReplicatorSettings).Assembly.GetType("Akka.DistributedData.Replicator", throwOnError: true);
        return system.SystemActorOf(Props.Create(replicator, settings).WithDispatcher(settings.Dispatcher), UpstreamEntry.ReplicatorName);
    }

    private static string BuildDurableSettings(string store) => store.Length == 0
        ? string.Empty
        : $$"""
            durable {
              keys = [{{SettingsTree.Quote(EntryBuckets.DurableKeys)}}]
              store-actor-class = "{{typeof(BucketStore).FullName}}, Mesh.Gateway"
              mesh-store = {{SettingsTree.Quote(Path.GetFullPath(store))}}
            }
            """;
}
