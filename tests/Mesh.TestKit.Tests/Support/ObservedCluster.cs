using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>A cluster of one node that records its log, and can be restarted with other code on the same store.</summary>
internal sealed class ObservedCluster(ITestOutputHelper output)
{
    private Action<MeshBuilder> _configure = _ => { };
    private MeshTestCluster? _cluster;

    public FakeTimeProvider Clock { get; } = new(DateTimeOffset.UnixEpoch.AddYears(56));

    public ConcurrentQueue<string> Log { get; } = new();

    public Calls Calls { get; } = new();

    public MeshTestCluster Cluster => _cluster!;

    public IEnumerable<Alarm> Alarms => Cluster.Nodes.SelectMany(node => node.State.Alarms);

    public async Task StartAsync(Action<MeshBuilder> configure, Action<IServiceCollection>? services = null, string hocon = "")
    {
        _configure = configure;
        _cluster = await MeshTestCluster.StartAsync(1, Clock, mesh => _configure(mesh), new()
        {
            Hocon = hocon,
            Services = all =>
            {
                all.AddSingleton(Calls);
                services?.Invoke(all);
            },
            Log = line =>
            {
                Log.Enqueue(line);
                output.WriteLine(line);
            },
        });
    }

    /// <summary>Starts a node that must fail, and returns its errors.</summary>
    public async Task<string> FailToStartAsync(Action<MeshBuilder> configure, Action<IServiceCollection>? services = null) =>
        (await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(configure, services))).Message;

    /// <summary>Stops the node, and starts one with other services.</summary>
    public async Task RedeployAsync(Action<MeshBuilder> configure)
    {
        await Cluster.StopNode(Cluster.Nodes.Single().Name);
        await AddNodeAsync(configure);
    }

    public Task<MeshTestNode> AddNodeAsync(Action<MeshBuilder> configure)
    {
        _configure = configure;
        return Cluster.StartNode();
    }

    /// <summary>Advances the clock in steps until a condition holds.</summary>
    public Task AdvanceUntilAsync(Func<bool> condition, TimeSpan step) => Eventually.Async(
        async () =>
        {
            await Cluster.Settle();
            if (condition())
            {
                return true;
            }

            Clock.Advance(step);
            return false;
        },
        () => string.Join(Environment.NewLine, Log.TakeLast(5)),
        TimeSpan.FromMinutes(1));

    public bool HasLogged(params string[] parts) => Log.Any(line => Mentions.Has(line, parts));

    public Task StopAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}

/// <summary>Records the calls that services received.</summary>
internal sealed class Calls
{
    public ConcurrentQueue<string> Received { get; } = new();

    public ValueTask Record(string call)
    {
        Received.Enqueue(call);
        return default;
    }
}
