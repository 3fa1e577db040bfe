using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Two real nodes with typed services, started once for all of these tests.</summary>
public sealed class TypedNodes : IAsyncLifetime
{
    internal TestCluster Cluster { get; private set; } = null!;

    internal KeyGates Gates { get; } = new();

    public async Task InitializeAsync() => Cluster = await TestCluster.StartAsync(
        2,
        mesh => mesh
            .AddService<ICart, CartService>()
            .AddService<IPrices, PriceService>(),
        "mesh.services.cart.passivate-after = 50ms",
        Build);

    public async Task DisposeAsync() => await Cluster.DisposeAsync();

    private IHost Build(Config config, Action<MeshBuilder> configure)
    {
        var builder = Host.CreateApplicationBuilder(new HostApplicationBuilderSettings { EnvironmentName = Environments.Development });
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(Gates);
        builder.Services.AddScoped<Visit>();
        builder.Services.AddMesh(config, configure);
        return builder.Build();
    }

    [MeshService("cart")]
    public interface ICart
    {
        [ReadOnly]
        ValueTask<Contents> Show(CancellationToken cancellation = default);

        ValueTask<Contents> Add(string sku, int count, CancellationToken cancellation = default);

        ValueTask AddAnd(string sku, string plan, CancellationToken cancellation = default);

        ValueTask Clear();

        [ReadOnly]
        IAsyncEnumerable<string> Watch(int lines, CancellationToken cancellation = default);
    }

    [MeshService("prices")]
    public interface IPrices
    {
        [ReadOnly]
        Task<int> Quote(string? cart = null, bool adds = false);
    }

    public sealed record Contents
    {
        public ImmutableList<string> Lines { get; init; } = [];

        public Contents With(string line) => new() { Lines = Lines.Add(line) };
    }

    internal sealed class CartService(MeshKey key, IState<Contents> state, IMesh mesh, KeyGates gates, Visit visit) : ICart
    {
        public ValueTask<Contents> Show(CancellationToken cancellation) => new(state.Value);

        public ValueTask<Contents> Add(string sku, int count, CancellationToken cancellation)
        {
            Assert.Equal(key, visit.Key);
            return count < 1
                ? throw MeshException.Refused("bad-count", $"The count is {count}; 1 or more is wanted.")
                : new(state.Value = state.Value.With($"{sku} {count}"));
        }

        public async ValueTask AddAnd(string sku, string plan, CancellationToken cancellation)
        {
            state.Value = state.Value.With($"{sku} 1");
            switch (plan)
            {
                case "throw":
                    throw new TimeoutException("as asked");
                case "throw later":
                    await Task.Yield();
                    throw new TimeoutException("as asked");
                case "wait":
                    gates.Of(key.Value).Arrived.SetResult();
                    await gates.Of(key.Value).Open.Task.WaitAsync(cancellation);
                    break;
                case "price":
                    await mesh.Get<IPrices>(sku).Quote();
                    break;
                default:
                    await mesh.Get<IPrices>(sku).Quote(key.Value, adds: plan == "circle");
                    break;
            }
        }

        public ValueTask Clear()
        {
            state.Clear();
            return default;
        }

        /// <summary>A negative number fails after as many lines.</summary>
        public async IAsyncEnumerable<string> Watch(int lines, [EnumeratorCancellation] CancellationToken cancellation)
        {
            try
            {
                for (var i = 0; i < Math.Abs((long)lines); i++)
                {
                    if (i % 1_000 == 500)
                    {
                        await Task.Yield();
                    }

                    cancellation.ThrowIfCancellationRequested();
                    yield return $"{i}";
                }

                if (lines < 0)
                {
                    throw MeshException.Refused("no-more", "There are no more lines.");
                }
            }
            finally
            {
                gates.Ended.Add(key.Value);
            }
        }
    }

    internal sealed class PriceService(MeshKey article, IMesh mesh) : IPrices
    {
        public async Task<int> Quote(string? cart, bool adds)
        {
            if (article.Value == "gold")
            {
                throw MeshException.Refused("not-sold", "Nobody sells gold.");
            }

            return cart is null ? 450
                : adds ? (await mesh.Get<ICart>(cart).Add("tea", 1)).Lines.Count
                : (await mesh.Get<ICart>(cart).Show()).Lines.Count;
        }
    }

    /// <summary>A scoped service that knows the key.</summary>
    internal sealed class Visit(MeshKey key, KeyGates gates) : IDisposable
    {
        public MeshKey Key => key;

        public void Dispose() => gates.Disposed.Add(key.Value);
    }

    /// <summary>What the tests and the services know of each other.</summary>
    internal sealed class KeyGates
    {
        private readonly ConcurrentDictionary<string, Gate> _gates = new();

        public ConcurrentBag<string> Disposed { get; } = [];

        public ConcurrentBag<string> Ended { get; } = [];

        public Gate Of(string key) => _gates.GetOrAdd(key, _ => new Gate());
    }

    internal sealed class Gate
    {
        public TaskCompletionSource Arrived { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Open { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
