using System.Globalization;
using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>Real nodes with a port for pbm, whose service keeps its state in a store.</summary>
internal sealed class LedgerNodes : IAsyncDisposable
{
    private readonly Dictionary<string, int> _ports;
    private readonly TestCluster _cluster;

    private LedgerNodes(Dictionary<string, int> ports, TestCluster cluster) => (_ports, _cluster) = (ports, cluster);

    /// <summary>The address of each node for pbm.</summary>
    public string[] Addresses => [.. _ports.Values.Select(port => $"127.0.0.1:{port}")];

    /// <summary>Those of the first node.</summary>
    public IServiceProvider Services => _cluster[0].Services;

    public static async Task<LedgerNodes> StartAsync(int nodes, string hocon, Action<MeshBuilder>? addServices = null)
    {
        var ports = Enumerable.Range(1, nodes).ToDictionary(number => $"node{number}", _ => Ports.Free());
        return new(ports, await TestCluster.StartAsync(
            nodes,
            addServices ?? (mesh => mesh.AddService<ILedger, LedgerService>()),
            hocon,
            (config, services) => TestNode.Build(ConfigurationFactory.ParseString(PortOf(config)).WithFallback(config), services)));

        string PortOf(Config config) => string.Create(CultureInfo.InvariantCulture, $"petabridge.cmd.port = {ports[config.GetString("mesh.node.name")]}");
    }

    /// <summary>Returns the account of somebody, as one of the nodes calls it.</summary>
    public ILedger Of(string key, int node = 0) => _cluster[node].Services.GetRequiredService<IMesh>().Get<ILedger>(key);

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [MeshService("ledger")]
    internal interface ILedger
    {
        ValueTask<int> Add(int cents, string text = "");

        [ReadOnly]
        ValueTask<Page> Show();
    }

    internal sealed record Page
    {
        public int Cents { get; init; }

        public string Text { get; init; } = "";
    }

    internal sealed class LedgerService(IState<Page> state) : ILedger
    {
        public ValueTask<int> Add(int cents, string text) =>
            new((state.Value = new() { Cents = state.Value.Cents + cents, Text = text }).Cents);

        public ValueTask<Page> Show() => new(state.Value);
    }
}
