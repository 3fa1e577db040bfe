using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.CompilerServices;
using Akka.Configuration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.Hosting;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>Two real nodes with a port for pbm. The first offers a typed service and one of bytes, the second nothing.</summary>
public sealed class CallNodes : IAsyncLifetime
{
    private const string Owner = "node1";

    private readonly Dictionary<string, int> _ports = new() { [Owner] = Ports.Free(), ["node2"] = Ports.Free() };

    internal TestCluster Cluster { get; private set; } = null!;

    /// <summary>The address of each node for pbm.</summary>
    public IEnumerable<string> Addresses => _ports.Values.Select(port => $"127.0.0.1:{port}");

    public async Task InitializeAsync() => Cluster = await TestCluster.StartAsync(
        2, mesh => mesh.AddService<IBasket, BasketService>().AddService<EchoHandler>("echo"), build: Build);

    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    private IHost Build(Config config, Action<MeshBuilder> services)
    {
        var name = config.GetString("mesh.node.name");
        var port = _ports[name].ToString(CultureInfo.InvariantCulture);
        return TestNode.Build(
            ConfigurationFactory.ParseString($"petabridge.cmd.port = {port}").WithFallback(config), name == Owner ? services : _ => { });
    }

    [MeshService("basket")]
    internal interface IBasket
    {
        [ReadOnly]
        ValueTask<Contents?> Show();

        ValueTask<Contents> Add(string sku, int count = 1);

        ValueTask Clear();

        [ReadOnly]
        IAsyncEnumerable<Contents> Watch(int count, CancellationToken cancellation = default);
    }

    internal sealed record Contents
    {
        public ImmutableList<string> Lines { get; init; } = [];
    }

    internal sealed class BasketService(IState<Contents> state) : IBasket
    {
        public ValueTask<Contents?> Show() => new(state.Value.Lines.IsEmpty ? null : state.Value);

        public ValueTask<Contents> Add(string sku, int count) => count < 1
            ? throw MeshException.Refused("bad-count", $"The count is {count}; 1 or more is wanted.")
            : new(state.Value = new() { Lines = state.Value.Lines.Add($"{count} {sku}") });

        public ValueTask Clear()
        {
            state.Clear();
            return default;
        }

        /// <summary>Zero is for ever.</summary>
        public async IAsyncEnumerable<Contents> Watch(int count, [EnumeratorCancellation] CancellationToken cancellation)
        {
            for (var i = 1; i <= count || count == 0; i++)
            {
                yield return new() { Lines = [$"{i}"] };
                if (i == 2 && count == 0)
                {
                    await Task.Delay(Timeout.Infinite, cancellation);
                }
            }
        }
    }
}
