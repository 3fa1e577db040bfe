using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Sql.Hosting;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Hosting;

/// <summary>Akka.NET behaves inside Mesh as it does outside.</summary>
public sealed class PlainBehaviorTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    [Theory]
    [InlineData(HoconAddMode.Prepend)]
    [InlineData(HoconAddMode.Append)]
    public async Task ConfigureAkka_DefaultConfigOfLibraries_IsAcceptedAndKeepsTheGuards(HoconAddMode mode)
    {
        await using var nodes = new RealNodes();
        var hocon = ConfigurationFactory.ParseString("akka.cluster.roles = [trader]")
            .WithFallback(ClusterSharding.DefaultConfig()).WithFallback(DistributedPubSub.DefaultConfig()).WithFallback(Akka.Persistence.Persistence.DefaultConfig());

        var system = (await nodes.StartAsync(mesh => mesh.ConfigureAkka(akka => akka.AddHocon(hocon, mode)))).GetSystem();

        Assert.Contains("trader", Cluster.Get(system).SelfRoles);
        Assert.Empty(SerializationSelfTest.Run(system, []));
    }

    [PostgresFact]
    public async Task Sharding_StartsAfterTheJournal_StoresItsStateThere()
    {
        await using var nodes = new RealNodes();
        var database = await RealNodes.CreateDatabaseAsync(postgres, "journal");
        var system = (await nodes.StartAsync(mesh => mesh.ConfigureAkka(akka => akka.WithSqlPersistence(database, LinqToDB.ProviderName.PostgreSQL15))))
            .GetSystem();
        await system.ActorOf(Props.Create(() => new Book("first"))).Ask<string>("", RealNodes.Patience);

        var region = await ClusterSharding.Get(system).StartAsync(
            "book", id => Props.Create(() => new Book(id)), ClusterShardingSettings.Create(system), HashCodeMessageExtractor.Create(10, id => id as string));

        Assert.Equal("MSFT", await region.Ask<string>("MSFT", RealNodes.Patience));
    }

    [Fact]
    public async Task DistributedData_WithAFolderForUpstreams_HasAkkasSettings()
    {
        await using var nodes = new RealNodes();
        var system = (await nodes.StartAsync(mesh => mesh.Set("mesh.http.store", Path.GetTempPath()).ConfigureAkka(akka => akka.WithClustering()))).GetSystem();

        var akkas = ReplicatorSettings.Create(DistributedData.DefaultConfig().GetConfig("akka.cluster.distributed-data"));
        var actual = ReplicatorSettings.Create(system);

        Assert.Equal(
            (akkas.MaxDeltaElements, akkas.GossipInterval, akkas.NotifySubscribersInterval, false),
            (actual.MaxDeltaElements, actual.GossipInterval, actual.NotifySubscribersInterval, actual.IsDurable));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Method_CalledByAnActor_HasNoCurrentActor(bool isStateful)
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => _ = isStateful ? mesh.AddService<ISpy, StatefulSpy>() : mesh.AddService<ISpy, Spy>());
        var spy = host.Services.GetRequiredService<IMesh>().Get<ISpy>("a");
        await spy.FindActor(); // an active key runs on its caller's thread
        var caller = host.GetSystem().ActorOf(Props.Create(() => new Caller(spy)));

        for (var call = 0; call < 20; call++)
        {
            Assert.Equal("none, and the caller is itself again", await caller.Ask<string>("", RealNodes.Patience));
        }
    }

    [Theory]
    [InlineData("/user/*", "/user/mesh ")]
    [InlineData("/user/mesh/detector", "/user/mesh/detector ")]
    public async Task Node_ItsOwnActorIsStopped_ExitsWith70(string selection, string stopped)
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(_ => { });

        host.GetSystem().ActorSelection(selection).Tell(PoisonPill.Instance);
        await host.GetSystem().WhenTerminated.WaitAsync(RealNodes.Patience);

        var ending = host.Services.GetRequiredService<MeshRuntime>().Lifecycle.Ending!;
        Assert.Equal(70, ending.ExitCode);
        Mentions.All(ending.Why, stopped, "/user/*");
    }

    [PostgresTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ConfigureAkka_WithAName_NodesFormAClusterWithThatName(bool isReplica)
    {
        await using var nodes = new RealNodes { Postgres = isReplica ? await RealNodes.CreateDatabaseAsync(postgres, "named") : null };
        await nodes.StartAsync(mesh => mesh.ConfigureAkka("bank", _ => { }));

        var second = await nodes.StartAsync(mesh => mesh.ConfigureAkka("bank", _ => { }));

        Assert.Equal(["bank", "bank"], Cluster.Get(second.GetSystem()).State.Members.Select(member => member.Address.System));
    }

    [Fact]
    public async Task TestCluster_WithAName_AnswersTheClient()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            2, new FakeTimeProvider(), mesh => mesh.AddService<ISpy, Spy>().ConfigureAkka("bank", _ => { }));

        Assert.Equal("none", await cluster.Get<ISpy>("a").FindActor());
        Assert.Equal("bank", cluster.Nodes[1].Services.GetRequiredService<ActorSystem>().Name);
    }

    [Fact]
    public void ConfigureAkka_TwoNames_Throws() => Mentions.All(
        Assert.Throws<ArgumentException>(() => new MeshBuilder().ConfigureAkka("bank", _ => { }).ConfigureAkka("shop", _ => { })).Message, "shop", "bank");

    private sealed class Book : ReceivePersistentActor
    {
        public Book(string id)
        {
            PersistenceId = id;
            Command<string>(_ => Sender.Tell(id));
        }

        public override string PersistenceId { get; }
    }

    private sealed class Caller : ReceiveActor
    {
        public Caller(ISpy spy) => Receive<string>(_ =>
        {
            var call = spy.FindActor();
            var caller = Self.Equals(ActorCell.GetCurrentSelfOrNoSender()) ? "itself again" : "lost";
            call.PipeTo(Sender, success: actor => $"{actor}, and the caller is {caller}");
        });
    }
}

[MeshService("spy")]
public interface ISpy
{
    /// <summary>Returns the actor that would be the sender of the method's <c>Tell</c>.</summary>
    Task<string> FindActor();
}

public sealed class Spy : ISpy
{
    public Task<string> FindActor() => Task.FromResult(ActorCell.GetCurrentSelfOrNoSender()?.Path.ToString() ?? "none");
}

public sealed class StatefulSpy(IState<Routes.Entries> state) : ISpy
{
    public Task<string> FindActor()
    {
        state.Value = new() { All = state.Value.All.Add(1) };
        return new Spy().FindActor();
    }
}
