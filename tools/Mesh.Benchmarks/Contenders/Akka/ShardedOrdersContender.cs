using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence.Sql;
using Mesh.Benchmarks.ClosedLoop;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Contenders.Typed;

namespace Mesh.Benchmarks.Contenders.Akka;

/// <summary>Akka.Cluster.Sharding with entities that do the same work as the service behind a route.</summary>
internal sealed class ShardedOrdersContender(string name, bool isStored, bool isTuned) : IContender
{
    private const string Serializer = """
        akka.actor {
          serializers.order = "Mesh.Benchmarks.Contenders.Akka.OrderSerializer, Mesh.Benchmarks"
          serialization-bindings {
            "Mesh.Benchmarks.Contenders.Typed.AddOrder, Mesh.Benchmarks" = order
            "Mesh.Benchmarks.Contenders.Typed.Order, Mesh.Benchmarks" = order
          }
        }
        """;

    /// <summary>By default, a region asks again for the home of a shard after 2 s.</summary>
    private const string FastRetries = "akka.cluster.sharding.retry-interval = 200ms";

    internal static ShardedOrdersContender InMemory { get; } = new("akka-entities", isStored: false, isTuned: false);

    internal static ShardedOrdersContender InMemoryTuned { get; } = new("akka-entities-tuned", isStored: false, isTuned: true);

    internal static ShardedOrdersContender Stored { get; } = new("akka-journal", isStored: true, isTuned: false);

    internal static ShardedOrdersContender StoredTuned { get; } = new("akka-journal-tuned", isStored: true, isTuned: true);

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public string Description =>
        $"Akka.Cluster.Sharding {Versions.Of<ClusterSharding>()}, {KeyExtractor.Shards} shards, without TLS; Ask through the region; each call "
        + (isStored ? $"persists one event with Akka.Persistence.Sql {Versions.Of<SqlPersistence>()}" : "changes the state in memory")
        + (isTuned ? "; hand-written serializer" : "; default settings, and Akka's JSON")
        + (isTuned && isStored ? ", prepared statements, no tag table" : "");

    /// <inheritdoc/>
    public IDisposable? Prepare(ContenderPlace place) => isStored ? new ClusterDatabase(place) : null;

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var system = AkkaSettings.Start(place, $"""
            {(isTuned ? Serializer : "")}
            {(isStored ? GetJournalSettings(place, isTuned) : "")}
            {(place.Tuning is Tuning.Fast ? FastRetries : "")}
            """);
        if (isStored)
        {
            system.Settings.InjectTopLevelFallback(SqlPersistence.DefaultConfiguration);
        }

        var region = await ClusterSharding.Get(system).StartAsync(
            "orders",
            key => isStored ? Props.Create(() => new PersistentOrdersActor(key)) : Props.Create<OrdersActor>(),
            ClusterShardingSettings.Create(system).WithRole(AkkaSettings.Role),
            new KeyExtractor());
        return new OrdersNode(system, region, place);
    }

    internal static string GetJournalSettings(ContenderPlace place, bool isTuned) => $$"""
        akka.persistence.journal {
          plugin = akka.persistence.journal.sql
          sql {
            provider-name = "{{LinqToDB.ProviderName.PostgreSQL15}}"
            connection-string = "{{ClusterDatabase.ConnectionTo(place)}}{{(isTuned ? ";Max Auto Prepare=50;No Reset On Close=true" : "")}}"
            {{(isTuned ? "tag-write-mode = Csv" : "")}}
          }
        }
        """;

    private sealed class OrdersNode(ActorSystem system, IActorRef region, ContenderPlace place)
        : AkkaNode(system, region, place, AkkaShardingContender.CountAsync)
    {
        public override async ValueTask<bool> EchoAsync(string key, byte[] payload) => IsAnswer(await AddAsync(key, payload));

        public override Task<LoopCount> LoopAsync(Loop loop) => loop.RunAsync(AddAsync, IsAnswer);

        private static bool IsAnswer(Order order) => order.Count > 0;

        private ValueTask<Order> AddAsync(string key, byte[] payload) => AskAsync<Order>(new AddOrder(key, Order.Sample));
    }
}
