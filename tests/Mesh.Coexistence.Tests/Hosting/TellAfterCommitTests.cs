using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Hosting;
using Mesh.Coexistence.Tests.Recipes;
using Mesh.Coexistence.Tests.Routes;
using Mesh.Keys;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Npgsql;

namespace Mesh.Coexistence.Tests.Hosting;

public sealed class TellAfterCommitTests(PostgresServer postgres) : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s"), IClassFixture<PostgresServer>
{
    private const int SubscriptionsUnknown = 2681;

    [Fact]
    public async Task Tell_WatcherAndSubscriberOnAnotherNode_HearEachPriceInOrderAlsoAfterAKill()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            3, new FakeTimeProvider(), mesh => mesh.AddService<ITicker, TickerService>().ConfigureAkka(_ => { }));
        var ticker = cluster.Get<ITicker>("MSFT");
        await ticker.Trade(0);
        var owner = cluster.OwnerOf<ITicker>("MSFT");
        var other = cluster.Nodes.First(node => node != owner).Services;
        var (system, subscriber) = (other.GetRequiredService<ActorSystem>(), CreateTestProbe());
        var watcher = system.ActorOf(Props.Create(() => new Relay(TestActor)));
        DistributedPubSub.Get(system).Mediator.Tell(new Subscribe("prices", subscriber), ActorRefs.NoSender);
        await other.GetRequiredService<IMesh>().Get<ITicker>("MSFT").Watch(watcher);
        await cluster.Pass(TimeSpan.FromSeconds(10));

        await ticker.Trade(1);
        await ticker.Trade(2);
        await ExpectAsync(1, 2);
        await cluster.KillOwnerOf<ITicker>("MSFT");
        await other.GetRequiredService<IMesh>().Get<ITicker>("MSFT").Watch(watcher); // equals the stored reference
        await ticker.Trade(3);
        await ticker.Trade(4);

        await ExpectAsync(3, 4);

        async Task ExpectAsync(params int[] prices)
        {
            foreach (var price in prices)
            {
                await ExpectMsgAsync(price);
                await subscriber.ExpectMsgAsync(price);
            }
        }
    }

    [PostgresFact]
    public Task Publish_NodeHasJustJoined_ReachesTheSubscriberOnAnotherNodeInOrder() => PublishAfterJoinAsync("joining", stops: false);

    [PostgresFact]
    public Task Publish_NodeStopsRightAfterItHasJoined_ReachesTheSubscriberOnAnotherNode() => PublishAfterJoinAsync("stopping", stops: true);

    private async Task PublishAfterJoinAsync(string database, bool stops)
    {
        await using var nodes = new RealNodes { Postgres = await RealNodes.CreateDatabaseAsync(postgres, database) };
        var system = (await nodes.StartAsync(UseSlowGossip)).GetSystem();
        var subscribe = new Subscribe("prices", system.ActorOf(Props.Create(() => new Relay(TestActor))));
        await DistributedPubSub.Get(system).Mediator.Ask<SubscribeAck>(subscribe, RealNodes.Patience);
        var joined = await nodes.StartAsync(mesh => UseSlowGossip(mesh.AddService<ITicker, TickerService>()));
        var ticker = joined.Services.GetRequiredService<IMesh>().Get<ITicker>("MSFT");

        for (var price = 0; price < 20; price++)
        {
            await ticker.Trade(price);
        }

        if (stops)
        {
            await nodes.StopAsync(joined);
        }

        for (var price = 0; price < 20; price++)
        {
            await ExpectMsgAsync(price);
        }

        Assert.Empty(nodes.GetLog(SubscriptionsUnknown));

        static void UseSlowGossip(MeshBuilder mesh) => mesh.Set("akka.cluster.pub-sub.gossip-interval", "5s").ConfigureAkka(_ => { });
    }

    [Fact]
    public async Task Publish_MediatorOfAPeerNeverGossips_LeavesAfterTheWaitWithAWarning()
    {
        await using var nodes = new RealNodes();
        await nodes.StartAsync(mesh => mesh.Set("akka.cluster.pub-sub.name", "other").ConfigureAkka(_ => { }));
        var joined = await nodes.StartAsync(
            mesh => mesh.Set("akka.cluster.pub-sub.gossip-interval", "200ms").AddService<ITicker, TickerService>().ConfigureAkka(_ => { }));
        await DistributedPubSub.Get(joined.GetSystem()).Mediator.Ask<SubscribeAck>(new Subscribe("prices", TestActor), RealNodes.Patience);

        await joined.Services.GetRequiredService<IMesh>().Get<ITicker>("MSFT").Trade(7);

        await ExpectMsgAsync(7);
        Mentions.All(await nodes.WaitForLogAsync(SubscriptionsUnknown), "node1");
    }

    [Fact]
    public async Task Publish_TestClusterHasJustStarted_NeedsNoTimeToPass()
    {
        await using var cluster = await MeshTestCluster.StartAsync(3, new FakeTimeProvider(), mesh => mesh
            .AddService<ITicker, TickerService>()
            .ConfigureAkka(akka => akka.WithActors((system, _) => DistributedPubSub.Get(system).Mediator.Tell(new Subscribe("prices", TestActor), ActorRefs.NoSender))));

        await cluster.Get<ITicker>("MSFT").Trade(7);

        await ExpectMsgAsync(7);
    }

    [PostgresFact]
    public async Task Tell_MethodOrCommitFails_SendsNothing()
    {
        var database = await RealNodes.CreateDatabaseAsync(postgres, "announcer");
        await using var source = NpgsqlDataSource.Create(database);
        await source.CreateCommand("create table trade (id int unique deferrable initially deferred)").ExecuteNonQueryAsync();
        await using var nodes = new RealNodes { Postgres = database };
        var host = await nodes.StartAsync(
            mesh => mesh.AddService<IAnnouncer, TableAnnouncer>().ConfigureAkka(_ => { }), services => services.AddSingleton(source));
        var listener = host.GetSystem().ActorOf(Props.Create(() => new Relay(TestActor)));
        var announcer = host.Services.GetRequiredService<IMesh>().Get<IAnnouncer>("a");

        await announcer.Announce(listener, 1);
        await Assert.ThrowsAsync<MeshException>(() => announcer.Announce(listener, -1));
        await Assert.ThrowsAsync<MeshException>(() => announcer.Announce(listener, 1)); // violates the constraint in the commit
        await Assert.ThrowsAsync<MeshException>(() => announcer.Peek(listener));
        await announcer.Announce(listener, 2);

        await ExpectMsgAsync(1);
        await ExpectMsgAsync(2);
    }

    [Fact]
    public async Task Tell_ReceiverThrows_TheCallSucceedsAndTheOtherMessagesLeave()
    {
        var log = new ConcurrentQueue<string>();
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddService<ICrier, Crier>().ConfigureAkka(_ => { }),
            new() { Services = services => services.AddSingleton(TestActor), Log = log.Enqueue });

        Assert.Equal(1, await cluster.Get<ICrier>("a").Cry());

        await ExpectMsgAsync("second");
        Mentions.Any(log, "Tell failed after the commit", "'crier'");
    }

    [Fact]
    public async Task Tell_ToARoute_HasTheContextOfItsOwnCall()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => Ledgers.AddTo(mesh).AddService<ITenantAsker, TenantAsker>(),
            new() { Services = services => services.AddSingleton<Gate>().AddSingleton(TestActor) });

        await cluster.WithContext(new Tenant("acme")).Get<ITenantAsker>("a").Ask();

        await ExpectMsgAsync("acme");
    }

    [Fact]
    public async Task Method_TakesAnActorRef_IsInternal()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddService<ITicker, TickerService>().ConfigureAkka(_ => { }));
        var json = cluster.Nodes[0].Services.GetRequiredService<TypedServiceSet>().Json;

        var methods = cluster.Nodes[0].Services.GetRequiredService<TypedServiceSet>().Find("ticker")!.Contract.Methods;

        Assert.Equal(["watch"], methods.Where(method => method.IsInternal).Select(method => method.Name));
        Assert.All([typeof(TickerState), typeof(Dictionary<IActorRef, int>)], type => Assert.True(TypedServices.JsonTypeCheck.HasInternalValues(type, json)));
    }

    [Fact]
    public async Task Fakes_ServiceTellsAWatcher_RecordTheMessage()
    {
        using var system = ActorSystem.Create("unit", "akka.actor.provider = cluster, akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }");
        var state = new FakeState<TickerState>(configureJson: json => json.Converters.Add(new ActorRefJsonConverter(system)));
        var (actors, watcher) = (new FakeActors(), system.ActorOf(Props.Empty));
        var service = new TickerService(state, actors, system);

        await service.Watch(watcher);
        await service.Trade(7);

        Assert.Equal((watcher, 7, null), actors.Told[^1]);
    }

    private sealed class Relay : ReceiveActor
    {
        public Relay(IActorRef target) => ReceiveAny(target.Forward);
    }
}

[MeshService("announcer")]
public interface IAnnouncer
{
    Task Announce(IActorRef listener, int id);

    [ReadOnly]
    Task Peek(IActorRef listener);
}

public sealed class TableAnnouncer(IActors actors, IMeshTransaction tables) : IAnnouncer
{
    public async Task Announce(IActorRef listener, int id)
    {
        actors.Tell(listener, id);
        ArgumentOutOfRangeException.ThrowIfNegative(id);
        var transaction = (NpgsqlTransaction)await tables.GetAsync();
        await using var insert = new NpgsqlCommand("insert into trade values ($1)", transaction.Connection) { Parameters = { new() { Value = id } } };
        await insert.ExecuteNonQueryAsync();
    }

    public Task Peek(IActorRef listener)
    {
        actors.Tell(listener, 0);
        return Task.CompletedTask;
    }
}

[MeshService("tenant-asker")]
public interface ITenantAsker
{
    ValueTask Ask();
}

public sealed class TenantAsker(IActors actors, IRequiredActor<Ledgers> route, IActorRef replyTo) : ITenantAsker
{
    public ValueTask Ask()
    {
        actors.Tell(route.ActorRef, new FindTenant("a"), replyTo);
        return default;
    }
}

[MeshService("crier")]
public interface ICrier
{
    ValueTask<int> Cry();
}

public sealed class Crier(IState<Entries> state, IActors actors, IActorRef listener) : ICrier
{
    public ValueTask<int> Cry()
    {
        state.Value = new() { All = state.Value.All.Add(1) };
        actors.Tell(new BrokenReceiver(), "first");
        actors.Tell(listener, "second");
        return new(state.Value.All.Count);
    }

    private sealed class BrokenReceiver : ICanTell
    {
        public void Tell(object message, IActorRef sender) => throw new InvalidOperationException("The message has no customer.");
    }
}
