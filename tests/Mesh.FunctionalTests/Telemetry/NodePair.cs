using System.Diagnostics.Metrics;
using Mesh.Administration;
using Mesh.Faults.Services;
using Mesh.Node.Startup;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Telemetry;

/// <summary>
/// Two whole nodes in this process, as in a deployment: TLS between them, a gateway each, and an upstream that does not answer.
/// <c>node1</c> is the only seed.
/// </summary>
internal sealed class NodePair : IAsyncDisposable
{
    private readonly Certificates _certificates = new("node1", "node2");
    private readonly List<NodeHost> _hosts = [];
    private readonly List<HttpClient> _gateways = [];
    private readonly List<IMeterFactory> _factories = [];

    /// <summary>The gateway of each node.</summary>
    public IReadOnlyList<HttpClient> Gateways => _gateways;

    /// <summary>The factory of each node's meters.</summary>
    public IReadOnlyList<IMeterFactory> Factories => _factories;

    public static async Task<NodePair> StartAsync(string hocon = "")
    {
        var pair = new NodePair();
        var seed = Ports.Free();
        await pair.AddAsync("node1", seed, seed, hocon);
        await pair.AddAsync("node2", Ports.Free(), seed, hocon);
        await pair.SeenAsync(2);
        return pair;
    }

    public NodeHost this[int node] => _hosts[node];

    /// <summary>Waits until the running nodes see this number of members.</summary>
    public Task SeenAsync(int members) => Eventually.Async(
        () => _hosts.All(host => host.State.Readiness.IsReadyAndLinked()
            && host.State.View.Services["echo"].Members.Length == members
            && host.State.View.Members.Length == members
            && host.State.Peers.Length == members - 1),
        () => "they never saw each other",
        Patience);

    /// <summary>Lets the last node leave.</summary>
    public async Task StopLastAsync()
    {
        await _hosts[^1].StopAsync();
        await _hosts[^1].DisposeAsync();
        _hosts.RemoveAt(_hosts.Count - 1);
    }

    public async ValueTask DisposeAsync()
    {
        _gateways.ForEach(gateway => gateway.Dispose());
        while (_hosts.Count > 0)
        {
            await StopLastAsync();
        }

        _certificates.Dispose();
    }

    private async Task AddAsync(string name, int port, int seed, string hocon)
    {
        var gateway = Ports.Free();
        var plan = Assert.Single(TestPlans.Of(1, $$"""
            mesh {
              node { name = {{name}}, port = {{port}}, data-port = {{Ports.Free()}}, seeds = ["127.0.0.1:{{seed}}"] }
              formation.alone = on
              drain.announce = 0ms
              tls.directory = "{{_certificates.Directory.EscapeForHocon()}}"
              gateway.port = {{gateway}}
              services {
                echo { type = "Mesh.Node.Services.Echo, Mesh.Node" }
                moody { type = "Mesh.Tests.Support.MoodyHandler, Mesh.TestSupport.Nodes" }
                counter { type = "Mesh.Tests.Support.CounterActor, Mesh.TestSupport.Nodes" }
              }
              upstreams.shop.instances.nobody.address = "http://127.0.0.1:{{Ports.Free()}}"
            }
            petabridge.cmd.port = {{Ports.Free()}}
            akka.cluster { gossip-interval = 100ms, leader-actions-interval = 100ms, periodic-tasks-initial-delay = 50ms }
            {{BusyMachine.LimitsAndDetection}}
            {{hocon}}
            """));
        var host = new NodeHost(plan, NodeCustomization.None with
        {
            AddServices = mesh => mesh.AddService<IVault, Vault>().AddService<Inspection.IBell, Inspection.BellService>()
                .AddService<IMetronome, MetronomeService>().AddService<Inspection.ITicket, Inspection.TicketService>()
                .AddWorkflow<IDelivery, SampleWorkflow>().AddLimit("carrier", limit => limit.Concurrency = 1)
                .AddRoute<NodePair, IMetronome>(route => route.On<string>(key => key).Call((metronome, _) => metronome.Tick())),
        });
        _hosts.Add(host);
        await host.StartAsync();
        _factories.Add(host.Services.GetRequiredService<IMeterFactory>());
        _gateways.Add(new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{gateway}/") });
    }
}
