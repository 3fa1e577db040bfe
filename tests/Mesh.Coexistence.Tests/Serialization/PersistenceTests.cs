using System.Collections.Immutable;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Fsm;
using Akka.Persistence.Sql;
using Mesh.Hosting;
using Mesh.Tests.Support;

namespace Mesh.Coexistence.Tests.Serialization;

/// <summary>Mesh and an actor system without Mesh read each other's journals and snapshots.</summary>
public sealed class PersistenceTests(ShopSystems systems, PostgresServer postgres) : IClassFixture<ShopSystems>, IClassFixture<PostgresServer>
{
    private static readonly Item Tea = new("tea", 3, 1.5m);
    private static readonly Item Milk = new("milk", 1);

    [PostgresFact]
    public async Task Recover_JournalAndSnapshotOfPlainAkka_ContinuesInMeshAndBack()
    {
        var hocon = GetSqlHocon();
        var id = Guid.NewGuid().ToString("N");
        using var plain = ActorSystem.Create("plain", GetPlainConfig());
        await WriteAsync(plain, id);
        await using var cluster = await SerializingCluster.StartAsync([typeof(IShopMessage)], hocon: hocon);
        SqlPersistence.Get(cluster[0]);

        Assert.Equal("snapshot of 1, then 1 events: tea, milk", await AskAsync(StartCart(cluster[0], id), "describe"));
        await WriteAsync(cluster[0], id);

        Assert.Equal("snapshot of 3, then 1 events: tea, milk, tea, milk", await AskAsync(StartCart(plain, id), "describe"));
        Assert.Empty(SerializationSelfTest.Run(cluster[0], []));
        await plain.Terminate();
    }

    [PostgresFact]
    public async Task Persist_UnlistedEvent_FailsAndLogsTheTypeAndTheRemedy()
    {
        await using var cluster = await SerializingCluster.StartAsync([typeof(Cart)], hocon: GetSqlHocon());
        SqlPersistence.Get(cluster[0]);

        var failure = await AskAsync(StartCart(cluster[0], Guid.NewGuid().ToString("N")), new Added(Tea));

        Assert.Contains($"AllowMessages does not list the type {typeof(Added)}", failure, StringComparison.Ordinal);
        await cluster.WaitForLogAsync($"Cannot send or store an Akka.NET message of type {typeof(Added)}: AllowMessages");
    }

    [PostgresFact]
    public async Task Recover_UnlistedEvent_LogsTheTypeAndTheRemedy()
    {
        var id = Guid.NewGuid().ToString("N");
        using var plain = ActorSystem.Create("plain", GetPlainConfig());
        await WriteAsync(plain, id);
        await plain.Terminate();
        await using var cluster = await SerializingCluster.StartAsync([typeof(Cart)], hocon: GetSqlHocon());
        SqlPersistence.Get(cluster[0]);

        StartCart(cluster[0], id);

        await cluster.WaitForLogAsync($"AllowMessages does not list the type {typeof(Added)}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SaveSnapshot_LocalStore_NeedsTheTypeOnTheList(bool isListed)
    {
        var folder = Directory.CreateTempSubdirectory();
        try
        {
            await using var cluster = await SerializingCluster.StartAsync(
                isListed ? [typeof(Cart)] : [], hocon: $"akka.persistence.snapshot-store.local.dir = \"{folder.FullName.Replace('\\', '/')}\"");

            var result = await AskAsync(StartCart(cluster[0], "cart"), "snapshot");

            Assert.Contains(isListed ? "saved" : $"AllowMessages does not list the type {typeof(Cart)}", result, StringComparison.Ordinal);
            Assert.Equal(!isListed, cluster.Log.Contains("Cannot send or store", StringComparison.Ordinal));
            if (isListed)
            {
                Assert.StartsWith("snapshot of 0", await AskAsync(StartCart(cluster[0], "cart"), "describe"), StringComparison.Ordinal);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void PersistenceMessages_InBothDirections_KeepTheirTypeAndBytes()
    {
        var persistent = new Persistent(new Added(Tea), 1, "id", sender: ActorRefs.Nobody);
        object[] messages =
        [
            new Akka.Persistence.Serialization.Snapshot(new Cart([Tea])),
            new AtLeastOnceDeliverySnapshot(2, [new UnconfirmedDelivery(1, ActorPath.Parse("akka://plain/user/a"), new Added(Tea))]),
            new PersistentFSM.StateChangeEvent("open", TimeSpan.FromSeconds(1)),
            new PersistentFSM.PersistentFSMSnapshot<Cart>("open", new Cart([Tea]), TimeSpan.FromSeconds(1)),
            new PersistentFSM.PersistentFSMSnapshot<IShopMessage>("open", new Cart([Tea]), null),
            new PersistentFSM.PersistentFSMSnapshot<Cart>("open", null!, null),
            new PersistentFSM.PersistentFSMSnapshot<decimal>("open", 5, null),
        ];

        foreach (var (from, to) in new[] { (systems.Plain, systems.Mesh), (systems.Mesh, systems.Plain) })
        {
            Assert.All(messages, message =>
            {
                var copy = SerializingCluster.Copy(message, from, to);
                Assert.IsType(message.GetType(), copy);
                Assert.Equal(from.Serialization.Serialize(message), to.Serialization.Serialize(copy));
            });
            Assert.Equal(persistent.Payload, Assert.IsType<Persistent>(SerializingCluster.Copy(persistent, from, to)).Payload);
            Assert.Equal(1, Assert.IsType<AtomicWrite>(SerializingCluster.Copy(new AtomicWrite(persistent), from, to)).Size);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("Akka.Persistence.IPersistentRepresentation, Akka.Persistence")]
    [InlineData("Akka.Persistence.Persistent, Akka.Persistence, Version=1.3.0.0, Culture=neutral, PublicKeyToken=null")]
    public void Deserialize_ManifestsOfOtherJournals_ReadAnEvent(string manifest)
    {
        var bytes = systems.Plain.Serialization.Serialize(new Persistent(new Added(Tea), 1, "id"));

        Assert.Equal(new Added(Tea), Assert.IsType<Persistent>(systems.Mesh.Serialization.Deserialize(bytes, 7, manifest)).Payload);
    }

    [Fact]
    public async Task Node_ListsTheModulesSerializers_StartsAndReadsItsOwnFsmData()
    {
        await using var cluster = await SerializingCluster.StartAsync([], hocon: $"""
            {UnlistedSerializer.Hocon}
            mesh.remoting.serializers = [
              "{UnlistedSerializer.Name}"
              "Akka.Persistence.Serialization.PersistenceMessageSerializer, Akka.Persistence"
              "Akka.Persistence.Serialization.PersistenceSnapshotSerializer, Akka.Persistence"
              "Akka.Cluster.Sharding.Serialization.ClusterShardingMessageSerializer, Akka.Cluster.Sharding"
            ]
            """);
        Akka.Persistence.Persistence.Instance.Apply(cluster[0]);
        var snapshot = new PersistentFSM.PersistentFSMSnapshot<Unlisted>("open", new("a"), null);

        var copy = SerializingCluster.Copy(snapshot, cluster[0], cluster[0]);

        Assert.Equal(snapshot.Data, Assert.IsType<PersistentFSM.PersistentFSMSnapshot<Unlisted>>(copy).Data);
        Assert.True(cluster.Cluster.Nodes[0].IsRunning);
    }

    private static IActorRef StartCart(ActorSystem system, string id) => system.ActorOf(Props.Create(() => new CartActor(id)));

    private static Task<string> AskAsync(IActorRef actor, object message) =>
        actor.Ask<string>(message, Timeout.InfiniteTimeSpan).WaitAsync(SerializingCluster.Timeout);

    private static async Task WriteAsync(ActorSystem system, string id)
    {
        var cart = StartCart(system, id);
        Assert.Equal("stored", await AskAsync(cart, new Added(Tea)));
        Assert.Equal("saved", await AskAsync(cart, "snapshot"));
        Assert.Equal("stored", await AskAsync(cart, new Added(Milk)));
    }

    private Config GetPlainConfig() => ConfigurationFactory.ParseString(GetSqlHocon()).WithFallback(SqlPersistence.DefaultConfiguration);

    private string GetSqlHocon() => string.Concat(((string[])["journal", "snapshot-store"]).Select(plugin => $$"""
        akka.persistence.{{plugin}} {
          plugin = "akka.persistence.{{plugin}}.sql"
          sql { connection-string = "{{postgres.ConnectionTo("public")}}", provider-name = "PostgreSQL.15" }
        }

        """));

    private sealed class CartActor : ReceivePersistentActor
    {
        private ImmutableList<Item> _items = [];
        private IActorRef _asker = ActorRefs.Nobody;

        public CartActor(string id)
        {
            PersistenceId = id;
            var (snapshot, events) = ("no snapshot", 0);
            Recover<SnapshotOffer>(offer =>
            {
                _items = ((Cart)offer.Snapshot).Items;
                snapshot = $"snapshot of {_items.Count}";
            });
            Recover<Added>(added => (_items, events) = (_items.Add(added.Item), events + 1));
            Command<Added>(added =>
            {
                _asker = Sender;
                Persist(added, _ =>
                {
                    _items = _items.Add(added.Item);
                    _asker.Tell("stored");
                });
            });
            Command<string>(text => text == "snapshot", _ =>
            {
                _asker = Sender;
                SaveSnapshot(new Cart(_items));
            });
            Command<string>(_ => Sender.Tell($"{snapshot}, then {events} events: {string.Join(", ", _items.Select(item => item.Name))}"));
            Command<SaveSnapshotSuccess>(_ => _asker.Tell("saved"));
            Command<SaveSnapshotFailure>(failure => _asker.Tell(failure.Cause.ToString()));
        }

        public override string PersistenceId { get; }

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) => _asker.Tell(cause.ToString());

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) => _asker.Tell(cause.ToString());
    }
}
