using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Configuration;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage.Memory;
using Mesh.TestKit.Actors;
using Mesh.TestKit.Network;
using Mesh.TestKit.Nodes;
using Mesh.TestKit.Time;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>Creates the nodes of a test's cluster.</summary>
/// <param name="configure">Adds the services, to each node.</param>
/// <param name="options">The test's settings.</param>
/// <param name="log">Gets what all of them log.</param>
/// <param name="database">Where their services keep state; it outlives them.</param>
/// <param name="work">What they have begun.</param>
/// <param name="network">What they reach each other over.</param>
/// <param name="clocks">Their clocks.</param>
internal sealed class NodeFactory(
    Action<MeshBuilder> configure,
    MeshTestOptions options,
    ClusterLog log,
    MemoryDatabase database,
    PendingWork work,
    MemoryNetwork network,
    ClusterClocks clocks)
{
    private readonly JobLeases _leases = new();

    private const string ClientName = "client";
    private const int ClientNumber = 0;
    private const int FirstPort = 4_053; // none is opened

    private static readonly FrozenDictionary<string, string> NoVariables = FrozenDictionary<string, string>.Empty;

    /// <summary>With a debugger attached, requests must outlast a breakpoint.</summary>
    private static readonly string WithDebugger = Debugger.IsAttached ? "mesh.requests { default-deadline = 30m, max-deadline = 1h }" : "";

    /// <summary>Returns the name of a node, from 1 on.</summary>
    public static string NameOf(int number) => $"node{number}";

    /// <summary>Creates a node, from number 1 on.</summary>
    public MeshTestNode Create(int number) => Create(NameOf(number), number, hasServices: true);

    /// <summary>Creates the node that sends the test's requests.</summary>
    public MeshTestNode CreateClient() => Create(ClientName, ClientNumber, hasServices: false);

    /// <summary>Whether a node's store is in memory, or the test's options supply its connection string or directory.</summary>
    public bool HasStoreOfTest(MeshTestNode node)
    {
        var settings = HoconParser.Parse(new("the test's options", options.Hocon)).Values;
        return TestDatabase.IsInMemoryOrNamed(
            node.Services.GetRequiredService<StoreConnection>().Provider,
            ProgramUnderTest.Stores.Where(settings.HasPath).Select(key => settings.GetString(key)));
    }

    private MeshTestNode Create(string name, int number, bool hasServices)
    {
        ThrownText.IsWhole = true;
        var mesh = new MeshBuilder { RunsSchedules = options.RunSchedules };
        configure(mesh);
        ApplicationRole.AddTo(mesh);
        var life = new NodeLife();
        var parts = new NodeParts
        {
            Life = life,
            Work = work,
            Network = network,
            ClusterTime = new NodeTime(clocks.Cluster, life, work),
            RequestTime = new NodeTime(clocks.Requests, life, work),
            TestClock = ClusterClocks.RunsInRealTime(clocks.Services) ? null : clocks.Services,
            KeyTime = new NodeTime(clocks.Keys, life, work),
            ServiceTime = new NodeTime(clocks.Services, life, work, clocks.Timers),
        };
        try
        {
            var nodeLog = new NodeLog(name, life, log, clocks.Services);
            var config = ConfigOf(name, PortOf(number), mesh); // callers, too, have settings of services
            mesh.State = NamesStore(config) ? null : StateOptions.ForTest(database);
            mesh.HasSeedsOfTest = true;
            var progress = new StartProgress();
            var addServices = options.Services + (services => services.AddSingleton(_leases));
            var host = NodeHost.Build(parts, config, nodeLog, addServices, hasServices ? mesh : new MeshBuilder().AsCallerOf(mesh), progress);
            return new MeshTestNode(name, PortOf(number), host, parts, progress);
        }
        catch
        {
            parts.Dispose();
            throw;
        }
    }

    private Config ConfigOf(string name, int port, MeshBuilder mesh)
    {
        // The client's node is the only seed: it never dies, so that a test may end as many others as it likes.
        var own = $$"""
            mesh.node {
              name = "{{name}}"
              hostname = "127.0.0.1"
              port = {{port}}
              data-port = {{MemoryNetwork.DataPortOf(port)}}
              seeds = ["127.0.0.1:{{PortOf(ClientNumber)}}"]
            }
            mesh.formation.alone = on
            mesh.drain.announce = 0ms
            """;
        HoconDocument[] layers =
        [
            HoconParser.Parse(new("the debugger", WithDebugger)),
            HoconParser.Parse(new("the test's options", options.Hocon)),
            HoconParser.Parse(new("the test kit", own)),
        ];
        return layers.SelectMany(layer => layer.Faults).ToImmutableArray() is { IsEmpty: false } faults
            ? throw new MeshConfigurationException(faults)
            : layers.Aggregate(LoadApplication(name, mesh, layers[1].Values), (below, layer) => MergedConfig.Create(layer.Values, below));
    }

    private Config LoadApplication(string name, MeshBuilder mesh, Config test)
    {
        var configuration = options.Configuration ?? new ConfigurationBuilder().Build();
        var application = ProgramConfig.Load(mesh, configuration, AppContext.BaseDirectory, NoVariables).Hocon;
        if (options.Configuration is null)
        {
            return application;
        }

        if (name == ClientName && string.Join(", ", IsolatedSettings.FindRemoved(application)) is { Length: > 0 } removed)
        {
            log.Add(
                $"The test cluster ignores the application's {removed}. A test names its own locations in MeshTestOptions.Hocon, for example "
                + "its database as mesh.state.postgres.");
        }

        return IsolatedSettings.Apply(application, test, NamesStoreInHocon(test));
    }

    /// <summary>Whether the test names a store of its own, or nodes are to have none.</summary>
    private bool NamesStore(Config config) =>
        NamesStoreInHocon(HoconParser.Parse(new("the test's options", options.Hocon)).Values)
        || config.GetString("mesh.state.store", "") == "memory";

    /// <summary>Other settings of <c>mesh.state</c>, such as <c>suspect-wait</c>, also apply to the store in memory.</summary>
    private static bool NamesStoreInHocon(Config hocon) =>
        hocon.HasPath("mesh.state.store") || hocon.HasPath("mesh.state.postgres")
        || hocon.HasPath("mesh.state.directory") || hocon.HasPath("mesh.state.local-directory")
        || (hocon.HasPath("mesh.state") && hocon.HasPath("mesh.cluster.postgres"));

    private static int PortOf(int number) => FirstPort + (2 * number);
}
