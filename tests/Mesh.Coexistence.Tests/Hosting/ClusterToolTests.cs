using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Routing;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Routing;
using Mesh.Hosting;
using Mesh.Inspection;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Hosting;

/// <summary>Akka.NET's own cluster tools inside Mesh, with the calls that an application on Akka.Hosting already has.</summary>
public sealed class ClusterToolTests(PostgresServer postgres) : IClassFixture<PostgresServer>
{
    private static readonly IMessageExtractor ByText = HashCodeMessageExtractor.Create(30, message => message as string);

    [Fact]
    public async Task Sharding_ThreeEqualNodes_SpreadsTheShardsAndHandsThemOver()
    {
        await using var nodes = new RealNodes();
        var hosts = await StartAsync(nodes, 3, mesh => mesh.ConfigureAkka(AddRegion));
        var region = hosts[0].GetActor<Locator>();
        await Eventually.Async(
            async () => (await region.Ask<CurrentRegions>(GetCurrentRegions.Instance, RealNodes.Patience)).Regions.Count == 3,
            () => "fewer than three regions",
            RealNodes.Patience);

        Assert.Equal(["node1", "node2", "node3"], await LocateAsync(region, key => key));
        await nodes.StopAsync(hosts[2]);

        Assert.Equal(["node1", "node2"], await LocateAsync(region, key => key));
        Assert.Empty(nodes.GetLog(1901));
    }

    [Fact]
    public async Task ShardingPalette_RegionOnTwoNodes_ListsTheRegionAndItsShards()
    {
        await using var nodes = new RealNodes();
        var hosts = await StartAsync(nodes, 2, mesh => mesh.ConfigureAkka(AddRegion));
        await LocateAsync(hosts[0].GetActor<Locator>(), key => key);

        var shards = Run("region-stats", "cart").Document!["shards"]!.AsArray();

        Assert.Contains("cart", Run("regions").Document!.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal(100, shards.Sum(shard => (int)shard!["entities"]!));
        Mentions.All(Assert.Throws<CommandFailedException>(() => Run("region-stats", "carts")).Message, "-r", "cart.");

        Output Run(string name, params string[] regions)
        {
            var command = hosts[0].Services.GetServices<Palette>().Single(palette => palette.Name == "cluster-sharding").Commands.Single(one => one.Name == name);
            var arguments = CommandArguments.Bind(command.Describe(), [.. regions.Select(region => new ArgumentValue("region", region))], out _)!;
            return command.Handler(new(arguments, hosts[0].Services, default)).ToBlockingEnumerable().Single();
        }
    }

    [Fact]
    public async Task Sharding_WithoutConfigureAkka_SpreadsTheShards()
    {
        await using var nodes = new RealNodes();
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, """
            akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
            akka.remote.trusted-selection-paths = [
              "/system/sharding/replicator", "/system/sharding/cartCoordinator", "/system/sharding/cartCoordinator/singleton/coordinator"
            ]
            """);
        var hosts = await StartAsync(nodes, 2, mesh => mesh.AddHoconFile(file));
        File.Delete(file);
        var regions = await Task.WhenAll(hosts.Select(host => host.GetSystem()).Select(system =>
            ClusterSharding.Get(system).StartAsync("cart", CreateProps(system), ClusterShardingSettings.Create(system), ByText)));
        await Eventually.Async(
            async () => (await regions[0].Ask<CurrentRegions>(GetCurrentRegions.Instance, RealNodes.Patience)).Regions.Count == 2,
            () => "fewer than two regions",
            RealNodes.Patience);

        Assert.Equal(["node1", "node2"], await LocateAsync(regions[0], key => key));
    }

    [Fact]
    public async Task Singleton_InSeedMode_RunsOnceAndIsReachedFromEachNode()
    {
        await using var nodes = new RealNodes();
        var hosts = await StartAsync(nodes, 2, mesh => mesh.ConfigureAkka(AddSingleton));

        Assert.Equal(["node1", "node1"], await Task.WhenAll(hosts.Select(host => host.GetActor<Locator>().Ask<string>("", RealNodes.Patience))));
    }

    [PostgresTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task SingletonOrSharding_OnAReplica_EndsTheNodeAndNamesSeedMode(bool isSingleton)
    {
        await using var nodes = new RealNodes { Postgres = await RealNodes.CreateDatabaseAsync(postgres, isSingleton ? "singleton" : "sharding") };
        var host = nodes.Build(mesh => mesh.ConfigureAkka(isSingleton ? AddSingleton : AddRegion));

        // Akka.NET creates the actor on another thread, so the start can end before the refusal.
        Assert.True(await Record.ExceptionAsync(() => host.StartAsync()) is null or MeshConfigurationException);

        await AssertRefusedAsync(host, isSingleton ? "/user/boss" : "/system/sharding/cartCoordinator");
    }

    [PostgresFact]
    public async Task Singleton_StartedLaterAndDeepOnAReplica_EndsTheNode()
    {
        await using var nodes = new RealNodes { Postgres = await RealNodes.CreateDatabaseAsync(postgres, "later") };
        var host = await nodes.StartAsync(_ => { });
        var system = host.GetSystem();
        var manager = ClusterSingletonManager.Props(CreateProps(system), ClusterSingletonManagerSettings.Create(system));

        system.ActorOf(Props.Create(() => new Parent(Props.Create(() => new Parent(manager)))), "top");

        await AssertRefusedAsync(host, "/user/top/child/child");
    }

    [PostgresFact]
    public async Task GroupRouterAndPubSub_OnTwoReplicas_ReachTheOtherNode()
    {
        await using var nodes = new RealNodes { Postgres = await RealNodes.CreateDatabaseAsync(postgres, "routers") };
        var hosts = await StartAsync(nodes, 2, mesh => mesh.ConfigureAkka(akka => akka
            .WithDistributedPubSub("")
            .WithActors((system, registry) => registry.Register<Locator>(system.ActorOf(CreateProps(system), "worker")))));
        var router = await StartGroupAsync(hosts[0].GetSystem());
        hosts[1].GetActor<DistributedPubSub>().Tell(new Put(hosts[1].GetActor<Locator>()), ActorRefs.NoSender);
        var mediator = hosts[0].GetActor<DistributedPubSub>();
        await Eventually.Async(
            () => mediator.Ask(new Send("/user/worker", ""), TimeSpan.FromSeconds(1)).ContinueWith(ask => ask.IsCompletedSuccessfully),
            () => "the mediator has not learned of the worker",
            RealNodes.Patience);

        Assert.Equal(["node1", "node2"], await LocateAsync(router, key => new ConsistentHashableEnvelope("", key)));
        Assert.Equal("node2", await mediator.Ask<string>(new Send("/user/worker", ""), RealNodes.Patience));
    }

    [Fact]
    public async Task GroupRouter_WithoutConfigureAkka_LogsThePathAndTheSetting()
    {
        await using var nodes = new RealNodes();
        var hosts = await StartAsync(nodes, 2, _ => { });
        Array.ForEach(hosts, host => host.GetSystem().ActorOf(CreateProps(host.GetSystem()), "worker"));

        (await StartGroupAsync(hosts[0].GetSystem())).Tell(new Broadcast(""), ActorRefs.NoSender);

        Mentions.All(await nodes.WaitForLogAsync(1901), "/user/worker", "akka.remote.trusted-selection-paths");
    }

    [Theory]
    [InlineData("/user/worker", true)]
    [InlineData("/user/workers/*", true)]
    [InlineData("/user/meshes", true)]
    [InlineData("/user/mesh/routes/account", true)]
    [InlineData("/system/sharding/cartCoordinator/singleton/coordinator", true)]
    [InlineData("/user/mesh/lease", false)]
    [InlineData("/user/mesh#0/lease", false)]
    [InlineData("/user/*/lease", false)]
    [InlineData("/user/MESH/lease", false)]
    [InlineData("/user/m[e]sh/lease", false)]
    [InlineData("/user/worker/../mesh", false)]
    [InlineData("/user", false)]
    [InlineData("/system/cluster", false)]
    public void SelectionPath_CouldReachAnActorOfMeshOrAkka_IsNotTrusted(string path, bool isTrusted) =>
        Assert.Equal(isTrusted, SelectionPaths.BelongsToApplication(path));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TestCluster_SingletonOrSharding_RunsOnTheApplicationsNodes(bool isSingleton)
    {
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(2, clock, mesh => mesh.ConfigureAkka(isSingleton ? AddSingleton : AddRegion));

        var answer = cluster.Nodes[1].Services.GetRequiredService<ActorRegistry>().Get<Locator>().Ask<string>("a", RealNodes.Patience);
        await cluster.Pass(TimeSpan.FromSeconds(5));
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        Assert.StartsWith("node", await answer, StringComparison.Ordinal);
    }

    private static async Task AssertRefusedAsync(IHost host, string path)
    {
        await host.GetSystem().WhenTerminated.WaitAsync(RealNodes.Patience);
        var ending = host.Services.GetRequiredService<MeshRuntime>().Lifecycle.Ending!;
        Assert.Equal(78, ending.ExitCode);
        Mentions.All(ending.Why, path, "seed mode", "AddRoute");
    }

    private static Props CreateProps(ActorSystem system) => DependencyResolver.For(system).Props<Locator>();

    private static void AddRegion(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<Locator>("cart", (_, _, resolver) => _ => resolver.Props<Locator>(), ByText, new ShardOptions());

    private static void AddSingleton(AkkaConfigurationBuilder akka) => akka.WithSingleton<Locator>("boss", (_, _, resolver) => resolver.Props<Locator>());

    private static async Task<IHost[]> StartAsync(RealNodes nodes, int count, Action<MeshBuilder> configure)
    {
        var hosts = new IHost[count];
        for (var index = 0; index < count; index++)
        {
            hosts[index] = await nodes.StartAsync(configure);
        }

        await Eventually.Async(
            () => hosts.All(host => Cluster.Get(host.GetSystem()).State.Members.Count(member => member.Status == MemberStatus.Up) == count),
            () => "some members are not up",
            RealNodes.Patience);
        return hosts;
    }

    private static async Task<IActorRef> StartGroupAsync(ActorSystem system)
    {
        var router = system.ActorOf(new ClusterRouterGroup(new ConsistentHashingGroup("/user/worker"), new(10, ["/user/worker"], true)).Props());
        await Eventually.Async(
            async () => (await router.Ask<Routees>(GetRoutees.Instance, RealNodes.Patience)).Members.Count() == 2,
            () => "the router lacks a routee",
            RealNodes.Patience);
        return router;
    }

    /// <summary>Returns the nodes that answer for 100 keys.</summary>
    private static async Task<IEnumerable<string>> LocateAsync(IActorRef actor, Func<string, object> createMessage) =>
        (await Task.WhenAll(Enumerable.Range(0, 100).Select(key => actor.Ask<string>(createMessage($"k{key}"), RealNodes.Patience)))).Distinct().Order();
}
