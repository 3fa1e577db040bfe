using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Akka.Serialization;
using Mesh.Coexistence.Tests.Routes;
using Mesh.Hosting;
using Mesh.Tests.Support;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Coexistence.Tests.Hosting;

public sealed class ConfigureAkkaTests() : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s")
{
    private const int DrainBegun = 1010;

    private static readonly Dictionary<string, Action<AkkaConfigurationBuilder>> Conflicts = new()
    {
        ["port"] = akka => akka.WithRemoting(port: 8081),
        ["hostname"] = akka => akka.WithRemoting(hostname: "127.0.0.1"),
        ["appended port"] = akka => akka.AddHocon("akka.remote.dot-netty.tcp.port = 8081", HoconAddMode.Append),
        ["seeds"] = akka => akka.WithClustering(new() { SeedNodes = ["akka.tcp://shop@127.0.0.1:8081"] }),
        ["resolver"] = akka => akka.WithClustering(new() { SplitBrainResolver = SplitBrainResolverOption.Default }),
        ["no resolver"] = akka => akka.AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend),
        ["verification"] = akka => akka.AddHocon("akka.actor.serialize-messages = on", HoconAddMode.Prepend),
        ["role"] = akka => akka.WithClustering(new() { Roles = ["voter"] }),
        ["provider"] = akka => akka.WithActorRefProvider(ProviderSelection.Local.Instance),
        ["provider in HOCON"] = akka => akka.AddHocon("akka.actor.provider = local", HoconAddMode.Prepend),
        ["serializer"] = akka => akka.AddHocon("akka.actor.serializers.json = \"My.Json, My\"", HoconAddMode.Append),
        ["untrusted mode"] = akka => akka.AddHocon("akka.remote.untrusted-mode = off", HoconAddMode.Prepend),
        ["lease"] = akka => akka.AddHocon("akka.cluster.split-brain-resolver.stable-after = 1s", HoconAddMode.Prepend),
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task AddAkka_BesideAddMesh_FailsAtOnceAndNamesConfigureAkka(bool isAkkaFirst)
    {
        await using var nodes = new RealNodes();
        var builder = nodes.CreateBuilder();
        Action[] calls = [() => builder.Services.AddAkka("shop", _ => { }), () => builder.AddMesh()];

        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(async () =>
        {
            Array.ForEach(isAkkaFirst ? calls : [calls[1], calls[0]], call => call());
            using var host = builder.Build();
            await host.StartAsync().WaitAsync(RealNodes.Patience);
        });

        Mentions.All(exception.Message, "AddAkka", "mesh.ConfigureAkka");
    }

    [Theory]
    [InlineData("port", "akka.remote.dot-netty.tcp.port", "mesh.node.port")]
    [InlineData("hostname", "akka.remote.dot-netty.tcp.hostname", "mesh.node.hostname")]
    [InlineData("appended port", "akka.remote.dot-netty.tcp.port", "Remove the setting, and set mesh.node.port")]
    [InlineData("seeds", "akka.cluster.seed-nodes", "mesh.node.seeds")]
    [InlineData("resolver", "akka.cluster.downing-provider-class", "SplitBrainResolver")]
    [InlineData("no resolver", "akka.cluster.downing-provider-class", "SplitBrainResolver")]
    [InlineData("verification", "akka.actor.serialize-messages", "Remove")]
    [InlineData("role", "akka.cluster.roles", "voter")]
    [InlineData("provider", "akka.actor.provider", "cluster provider")]
    [InlineData("provider in HOCON", "akka.actor.provider", "cluster provider")]
    [InlineData("serializer", "akka.actor.serializers.json", "AllowMessages")]
    [InlineData("untrusted mode", "akka.remote.untrusted-mode", "on")]
    [InlineData("lease", "akka.cluster.split-brain-resolver.stable-after", "mesh.lease.duration")]
    public async Task ConfigureAkka_SettingThatMeshControls_StopsTheStartWithItsRemedy(string conflict, string setting, string remedy)
    {
        await using var nodes = new RealNodes();
        using var host = nodes.CreateBuilder().AddMesh(mesh => mesh.ConfigureAkka(Conflicts[conflict])).Build();

        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => host.StartAsync());

        Mentions.Any(exception.Faults, setting, remedy);
    }

    [Fact]
    public async Task ConfigureAkka_OtherSettings_WinOverMeshsDefaultsButNotOverTheDeployment()
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => mesh
            .Set("mesh.node.roles", "web").Set("akka.log-dead-letters", "7")
            .ConfigureAkka(akka => akka
                .AddHocon("akka.cluster.distributed-data.max-pruning-dissemination = 77s", HoconAddMode.Append)
                .WithRemoting(new RemoteOptions { MaxFrameSize = 256_000 })
                .WithClustering(new() { Roles = ["billing"], AppVersion = "2.3.4" })
                .WithDistributedPubSub("billing")
                .WithStrictSerialization()
                .WithActorAskTimeout(TimeSpan.FromSeconds(42))
                .AddHocon("akka { cluster.gossip-interval = 300ms, log-dead-letters = 3 }", HoconAddMode.Append)));
        var (config, self) = (host.GetSystem().Settings.Config, Cluster.Get(host.GetSystem()).SelfMember);

        Assert.Equal(TimeSpan.FromSeconds(42), host.GetSystem().Settings.AskTimeout);
        Assert.Equal(TimeSpan.FromMilliseconds(300), config.GetTimeSpan("akka.cluster.gossip-interval"));
        Assert.Equal(256_000, config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size"));
        Assert.Equal(7, config.GetInt("akka.log-dead-letters"));
        Assert.Equal(TimeSpan.FromSeconds(77), config.GetTimeSpan("akka.cluster.distributed-data.max-pruning-dissemination"));
        Assert.Superset(new HashSet<string> { "web", "billing", "voter" }, self.Roles.ToHashSet());
        Assert.Equal("2.3.4", self.AppVersion.Version);
        Assert.Equal("node1", host.Services.GetRequiredService<IMeshState>().View.Self!.Name);
    }

    [Fact]
    public async Task ConfigureAkka_ShutdownTaskNeedsSeconds_TheNodeAndTheHostWaitForIt()
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => mesh.ConfigureAkka(akka =>
            akka.AddHocon("akka.coordinated-shutdown.phases.service-stop.timeout = 10m", HoconAddMode.Prepend)));
        var (shutdown, order) = (CoordinatedShutdown.Get(host.GetSystem()), new List<string>());
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "handover", () => RecordAsync("handover", TimeSpan.FromSeconds(1)));
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterLeave, "leave", () => RecordAsync("leave", TimeSpan.Zero));

        Assert.True(host.Services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout > TimeSpan.FromMinutes(10));
        await nodes.StopAsync(host);

        Assert.Equal(["handover", "leave"], order);

        async Task<Akka.Done> RecordAsync(string task, TimeSpan duration)
        {
            await Task.Delay(duration);
            order.Add(task);
            return Akka.Done.Instance;
        }
    }

    [Fact]
    public async Task ConfigureAkka_ActorTakesARouteAndAStartupTaskAwaitsIt_BothWork()
    {
        await using var nodes = new RealNodes();
        var reply = 0;

        await nodes.StartAsync(
            mesh => Ledgers.AddTo(mesh).ConfigureAkka(akka => akka
                .WithActors((system, registry, resolver) => registry.Register<Clerk>(system.ActorOf(resolver.Props<Clerk>())))
                .AddStartup(async (_, registry) => reply = await registry.Get<Clerk>().Ask<int>(5, RealNodes.Patience))),
            services => services.AddSingleton(new Gate()));

        Assert.Equal(1, reply);
    }

    [Fact]
    public async Task ConfigureAkka_ShutdownTaskAsksARoute_TheNodeStillServesItsKeys()
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => Ledgers.AddTo(mesh).ConfigureAkka(_ => { }), services => services.AddSingleton(new Gate()));
        var (route, reply) = (host.GetActor<Ledgers>(), 0);
        CoordinatedShutdown.Get(host.GetSystem()).AddTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "save", async () =>
        {
            reply = await route.Ask<int>(new Append("a", 1), RealNodes.Patience);
            return Akka.Done.Instance;
        });

        await nodes.StopAsync(host);

        Assert.Equal(1, reply);
        Assert.Single(nodes.GetLog(DrainBegun));
    }

    [Fact]
    public async Task ConfigureAkka_StopWhileAStartupTaskWaitsForARoute_EndsTheStart()
    {
        await using var nodes = new RealNodes();
        var host = nodes.Build(mesh => mesh
            .AddRoute<Ledgers, ILedger>(route => route.On<Read>(m => m.Key).Call((ledger, _) => ledger.Read())) // no node has the service
            .ConfigureAkka(akka => akka.AddStartup(async (_, registry) => await registry.Get<Ledgers>().Ask(new Read("a")))));
        var start = host.StartAsync();
        Mentions.All(await nodes.WaitForLogAsync(2943), "'ledger'", "AddService");

        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Mentions.All((await Assert.ThrowsAsync<MeshException>(() => start.WaitAsync(RealNodes.Patience))).Message, "has stopped");
    }

    [Fact]
    public async Task Route_ServiceJoinsLater_KeepsItsMessagesUntilThen()
    {
        await using var nodes = new RealNodes();
        var front = await nodes.StartAsync(mesh => mesh
            .AddRoute<Ledgers, ILedger>(route => route.On<Append>(m => m.Key).Call((ledger, m) => ledger.Append(m.Number))));
        var replies = Task.WhenAll(Enumerable.Range(0, 3).Select(number => front.GetActor<Ledgers>().Ask<int>(new Append("a", number), RealNodes.Patience)));
        await nodes.WaitForLogAsync(2943);

        await nodes.StartAsync(mesh => Ledgers.AddTo(mesh), services => services.AddSingleton(new Gate()));

        Assert.Equal([1, 2, 3], (await replies).ToList());
    }

    [Fact]
    public async Task ConfigureAkka_OwnLogFilter_MeshKeepsItsFilterAndActorsLogAtInfo()
    {
        await using var nodes = new RealNodes();
        var host = await nodes.StartAsync(mesh => mesh.ConfigureAkka(akka =>
            akka.ConfigureLoggers(loggers => loggers.WithLogFilter(filters => filters.ExcludeMessageContaining("noise")))));

        var filters = host.GetSystem().Settings.Setup.Get<LogFilterSetup>().Value.Filters;

        Assert.Equal([typeof(DroppedMessages), typeof(RegexLogMessageFilter)], filters.Select(filter => filter.GetType()));
        Assert.True(host.GetSystem().Log.IsInfoEnabled);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ConfigureAkka_UnknownSerializer_StopsTheStart(bool isAddedByAnActor)
    {
        await using var nodes = new RealNodes();
        var hasStartedActors = false;
        var host = nodes.Build(mesh => mesh.ConfigureAkka(akka =>
        {
            if (!isAddedByAnActor)
            {
                akka.AddHocon(OwnSerializer.Hocon, HoconAddMode.Prepend);
            }

            akka.WithActors((system, _) =>
            {
                hasStartedActors = true;
                system.Settings.InjectTopLevelFallback(OwnSerializer.Hocon);
            });
        }));

        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => host.StartAsync());

        Mentions.All(exception.Message, "OwnSerializer", "mesh.remoting.serializers");
        Assert.Equal(isAddedByAnActor, hasStartedActors);
    }

    [Fact]
    public async Task ConfigureAkka_AppendedLoggers_AreUsed()
    {
        await using var nodes = new RealNodes();

        var host = await nodes.StartAsync(mesh => mesh.ConfigureAkka(akka => akka.AddHocon("akka.loggers = []", HoconAddMode.Append)));

        Assert.Empty(host.GetSystem().Settings.Loggers);
    }

    [Fact]
    public async Task Deployment_OwnSerializerUnderAnAliasOfPersistence_KeepsThatAlias()
    {
        const string Alias = "akka.actor.serializers.akka-persistence-snapshot";
        await using var nodes = new RealNodes();

        var host = await nodes.StartAsync(mesh => mesh.Set(Alias, OwnSerializer.Name).Set("mesh.remoting.serializers", OwnSerializer.Name));

        Assert.Equal(OwnSerializer.Name, host.GetSystem().Settings.Config.GetString(Alias));
    }

    [Fact]
    public async Task ConfigureAkka_WithCustomSerializer_NeedsNoSetting()
    {
        await using var nodes = new RealNodes();

        var host = await nodes.StartAsync(mesh => mesh.ConfigureAkka(akka =>
            akka.WithCustomSerializer("own", [typeof(Tenant)], system => new OwnSerializer(system))));

        Assert.IsType<OwnSerializer>(host.GetSystem().Serialization.FindSerializerForType(typeof(Tenant)));
    }

    [Fact]
    public async Task Set_SerializersAsTheErrorAndThePageWriteThem_AllowsEach()
    {
        const string Delivery = "Akka.Cluster.Serialization.ReliableDeliverySerializer, Akka.Cluster";
        await using var nodes = new RealNodes();
        var message = new Akka.Delivery.ProducerController.RegisterConsumer<string>(TestActor);
        var refusing = (await nodes.StartAsync(mesh => mesh.ConfigureAkka(_ => { }))).GetSystem();
        Mentions.All(Assert.ThrowsAny<Exception>(() => refusing.Serialization.Serialize(message)).Message, "mesh.remoting.serializers", Delivery);

        var host = await nodes.StartAsync(mesh => mesh
            .Set("mesh.remoting.serializers", $"{Delivery}, {OwnSerializer.Name}")
            .ConfigureAkka(akka => akka.AddHocon(OwnSerializer.Hocon, HoconAddMode.Prepend)));

        Assert.NotEmpty(host.GetSystem().Serialization.Serialize(message));
    }

    [Fact]
    public async Task ConfigureAkka_ClusterBootstrap_StopsTheStartWithItsRemedy()
    {
        await using var nodes = new RealNodes();
        var host = nodes.Build(mesh => mesh.ConfigureAkka(akka => akka.WithExtension<ClusterBootstrapProvider>()));

        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(() => host.StartAsync());

        Mentions.All(exception.Message, "WithClusterBootstrap", "mesh.node.seeds");
    }

    [Fact]
    public async Task TestCluster_ProbeReplacesTheRoute_GetsTheActorsMessages()
    {
        var probe = CreateTestProbe();
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => Ledgers.AddTo(mesh)
            .ConfigureAkka(akka => akka.WithActors((_, registry) => registry.Register<Ledgers>(probe, overwrite: true)))
            .ConfigureAkka(akka => akka.WithActors((system, registry, resolver) => registry.Register<Clerk>(system.ActorOf(resolver.Props<Clerk>())))),
            new() { Services = services => services.AddSingleton(new Gate()) });

        cluster.Nodes[0].Services.GetRequiredService<ActorRegistry>().Get<Clerk>().Tell(5, TestActor);

        await probe.ExpectMsgAsync(new Append("clerk", 5));
        Assert.Equal(TestActor, probe.LastSender);
    }

    [Theory]
    [InlineData("1.5.75", false)]
    [InlineData("1.5.200", false)]
    [InlineData("1.6.0.0", true)]
    [InlineData("2.0.0.0", true)]
    public void AkkaVersion_FromOnePointSixOn_IsRefused(string version, bool isRefused) =>
        Assert.Equal(isRefused, AkkaHostCheck.FindVersionError(Version.Parse(version)) is not null);

    public sealed class OwnSerializer(ExtendedActorSystem actors) : SerializerWithStringManifest(actors)
    {
        public static string Name { get; } = $"{typeof(OwnSerializer).FullName}, Mesh.Coexistence.Tests";

        public static string Hocon { get; } = $"akka.actor.serializers.own = \"{Name}\"";

        public override int Identifier => 777;

        public override string Manifest(object o) => "";

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, string manifest) => "";
    }
}
