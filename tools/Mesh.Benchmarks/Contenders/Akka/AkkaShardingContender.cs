using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>Akka.NET's cluster sharding, with an entity for each key. The outside caller uses a proxy.</summary>
internal sealed class AkkaShardingContender : IContender
{
    private const string Entities = "echo";

    private static readonly TimeSpan RegionPatience = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public string Name => "akka-sharding";

    /// <inheritdoc/>
    public string Description { get; } =
        $"Akka.Cluster.Sharding {Versions.Of<ClusterSharding>()}, an entity per key, {KeyExtractor.Shards} shards,"
        + " ddata, Ask, hand-written serializer";

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        // Durable keys would need the store that this project leaves out.
        var system = AkkaSettings.Start(place, "akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }");
        return new AkkaNode(system, await RegionAsync(system, place), place, CountAsync);
    }

    private static Task<IActorRef> RegionAsync(ActorSystem system, ContenderPlace place)
    {
        var sharding = ClusterSharding.Get(system);
        return place.HostsKeys
            ? sharding.StartAsync(
                Entities,
                Props.Create<WorkerActor>(),
                ClusterShardingSettings.Create(system).WithRole(AkkaSettings.Role),
                new KeyExtractor())
            : sharding.StartProxyAsync(Entities, AkkaSettings.Role, new KeyExtractor());
    }

    /// <summary>
    /// Counts the regions that the coordinator knows. Shards that are placed before it knows all regions would leave too few for
    /// the last one.
    /// </summary>
    internal static async Task<int> CountAsync(IActorRef region) =>
        (await region.Ask<CurrentRegions>(GetCurrentRegions.Instance, RegionPatience)).Regions.Count;
}
