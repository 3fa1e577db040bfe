using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Mesh.Hosting;

namespace Mesh.Coexistence.Tests.Serialization;

/// <summary>The guards admit what Akka.NET's cluster tools send between nodes.</summary>
public sealed class ClusterToolTests
{
    private const string Hocon = """
        akka.remote.trusted-selection-paths = [
          "/system/sharding/replicator", "/system/sharding/cartsCoordinator/singleton/coordinator", "/user/one", "/user/one/singleton"
        ]
        akka.cluster.sharding.distributed-data.durable.keys = []
        """;

    private static readonly Added Tea = new(new("tea", 1));

    [Fact]
    public async Task Sharding_DistributedDataAndRememberedEntities_DeliversAcrossNodes()
    {
        await using var cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)], nodes: 2, Hocon);
        var regions = await Task.WhenAll(cluster.AllSystems.Select(StartRegionAsync));

        foreach (var region in regions)
        {
            foreach (var key in (string[])["a", "b", "c"])
            {
                Assert.Equal(Tea, await AskAsync<Added>(cluster, region, new ShardingEnvelope(key, Tea)));
            }
        }

        foreach (var region in regions)
        {
            var stats = await AskAsync<ClusterShardingStats>(cluster, region, new GetClusterShardingStats(TimeSpan.FromSeconds(10)));
            Assert.Equal(3, stats.Regions.Values.Sum(shards => shards.Stats.Values.Sum()));
        }

        AssertNothingWasRefused(cluster);
    }

    [Fact]
    public async Task Singleton_ProxiesOnOtherNodes_GetAnswers()
    {
        await using var cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)], nodes: 2, Hocon);
        var proxies = cluster.AllSystems.Select(StartSingleton).ToList();
        foreach (var proxy in proxies)
        {
            Assert.Equal(Tea, await AskAsync<Added>(cluster, proxy, Tea));
        }

        AssertNothingWasRefused(cluster);
    }

    [Fact]
    public async Task PubSub_AllowedMessage_ReachesAnotherNode()
    {
        await using var cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)], nodes: 2);
        var (subscriber, published) = Receiver.Start(cluster[1]);
        var (member, sent) = Receiver.Start(cluster[1]);
        await AskAsync<SubscribeAck>(cluster, DistributedPubSub.Get(cluster[1]).Mediator, new Subscribe("all", subscriber));
        await AskAsync<SubscribeAck>(cluster, DistributedPubSub.Get(cluster[1]).Mediator, new Subscribe("one", member, "group"));
        await cluster.Cluster.Pass(TimeSpan.FromSeconds(15));

        DistributedPubSub.Get(cluster[0]).Mediator.Tell(new Publish("all", Tea));
        DistributedPubSub.Get(cluster[0]).Mediator.Tell(new Publish("one", Tea, sendOneMessageToEachGroup: true));

        Assert.Equal([Tea, Tea], await Task.WhenAll(published, sent));
        AssertNothingWasRefused(cluster);
    }

    private static Task<T> AskAsync<T>(SerializingCluster cluster, IActorRef actor, object message) =>
        cluster.PassUntilAsync(actor.Ask<T>(message, TimeSpan.FromMinutes(1)));

    private static Task<IActorRef> StartRegionAsync(ActorSystem system)
    {
        var sharding = ClusterSharding.Get(system);
        var settings = sharding.Settings.WithStateStoreMode(StateStoreMode.DData).WithRememberEntities(true);
        return sharding.StartAsync("carts", Props.Create<Echo>(), settings, HashCodeMessageExtractor.Create(10, _ => null));
    }

    private static IActorRef StartSingleton(ActorSystem system)
    {
        system.ActorOf(ClusterSingletonManager.Props(Props.Create<Echo>(), ClusterSingletonManagerSettings.Create(system)), "one");
        return system.ActorOf(ClusterSingletonProxy.Props("/user/one", ClusterSingletonProxySettings.Create(system)));
    }

    private static void AssertNothingWasRefused(SerializingCluster cluster)
    {
        Assert.DoesNotContain("serialization failed", cluster.Log, StringComparison.OrdinalIgnoreCase); // also matches deserialization
        Assert.All(cluster.AllSystems, system => Assert.Empty(SerializationSelfTest.Run(system, [])));
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<Added>(added => Sender.Tell(added));
    }
}
