using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Recipes;

/// <summary>Runs the examples of the guide on timers.</summary>
public sealed class TimerRecipeTests(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly ObservedCluster _node = new(output);

    private MeshTestCluster Cluster => _node.Cluster;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _node.StopAsync();

    [Fact]
    public async Task Sensor_NodeIsReplaced_SamplesUntilItIsStopped()
    {
        await _node.StartAsync(Configure, services => services.AddSingleton<IThermometer, Source>());
        await Cluster.Get<ISensor>("roof").Start();

        await _node.RedeployAsync(Configure);
        await _node.AdvanceUntilAsync(() => _node.Calls.Received.Count >= 2, TimeSpan.FromSeconds(1));
        await Cluster.Get<ISensor>("roof").Stop();

        Assert.Equal(0, await CountReadsAsync(TimeSpan.FromSeconds(1)));

        static void Configure(MeshBuilder mesh) => mesh.AddService<ISensor, SensorService>();
    }

    [Fact]
    public async Task Quote_ExchangeKeepsFailing_ExpiresFiveMinutesAfterTheLastCall()
    {
        await _node.StartAsync(mesh => mesh.AddService<IQuote, QuoteService>(), services => services.AddSingleton<IExchange, Source>());
        var quote = Cluster.Get<IQuote>("tea");
        Assert.Equal(7, await quote.Price());

        await CountReadsAsync(TimeSpan.FromSeconds(20));
        Assert.Equal(7, await quote.Price());
        await CountReadsAsync(TimeSpan.FromSeconds(285));
        Assert.NotEqual(0, await CountReadsAsync(TimeSpan.FromSeconds(10)));
        await CountReadsAsync(TimeSpan.FromSeconds(10));

        Assert.Equal(0, await CountReadsAsync(TimeSpan.FromSeconds(20)));
        await Assert.ThrowsAsync<MeshException>(async () => await quote.Price());
    }

    private async Task<int> CountReadsAsync(TimeSpan time)
    {
        var before = _node.Calls.Received.Count;
        _node.Clock.Advance(time);
        await Cluster.Settle();
        return _node.Calls.Received.Count - before;
    }

    internal sealed class Source(Calls calls) : IThermometer, IExchange
    {
        public async Task<int> ReadAsync(string sensor, CancellationToken cancellation)
        {
            await calls.Record(sensor);
            return 20;
        }

        public async Task<decimal> FetchAsync(string symbol)
        {
            await calls.Record(symbol);
            return calls.Received.Count == 1 ? 7 : throw new IOException("The exchange is down.");
        }
    }

    // recipe: docs/guides/timers.md
    [MeshService("sensor")]
    public interface ISensor
    {
        ValueTask Start();

        ValueTask Stop();

        [MeshInternal]
        ValueTask Sample(CancellationToken cancellation = default);
    }

    public interface IThermometer
    {
        Task<int> ReadAsync(string sensor, CancellationToken cancellation);
    }

    public sealed record Sensor
    {
        public int Degrees { get; init; }
    }

    public sealed class SensorService(
        IState<Sensor> state, ITimers<ISensor> timers, IKeyActivation activation, MeshKey key, IThermometer thermometer)
        : ISensor, IKeyLifecycle
    {
        public ValueTask Start()
        {
            activation.KeepActive = true;
            StartTimer();
            return default;
        }

        public ValueTask Stop()
        {
            activation.KeepActive = false;
            timers.Cancel("sample");
            return default;
        }

        public async ValueTask Sample(CancellationToken cancellation)
        {
            var degrees = await thermometer.ReadAsync(key.Value, cancellation);
            if (degrees != state.Value.Degrees)
            {
                state.Value = new() { Degrees = degrees };
            }
        }

        public ValueTask OnActivatedAsync(CancellationToken cancellationToken)
        {
            if (activation.KeepActive)
            {
                StartTimer();
            }

            return default;
        }

        private void StartTimer() => timers.Every("sample", TimeSpan.FromMilliseconds(100), sensor => sensor.Sample());
    }
    // end recipe

    // recipe: docs/guides/timers.md
    [MeshService("quote")]
    public interface IQuote
    {
        ValueTask<decimal> Price();

        [MeshInternal]
        ValueTask Refresh();

        [MeshInternal]
        ValueTask Expire();
    }

    public interface IExchange
    {
        Task<decimal> FetchAsync(string symbol);
    }

    public sealed class CachedQuote
    {
        public decimal Price { get; set; }
    }

    public sealed class QuoteService(ILocal<CachedQuote> cache, ITimers<IQuote> timers, MeshKey key, IExchange exchange) : IQuote
    {
        public async ValueTask<decimal> Price()
        {
            var quote = await cache.GetOrCreateAsync(async () => new() { Price = await exchange.FetchAsync(key.Value) });
            timers.Every("refresh", TimeSpan.FromSeconds(10), self => self.Refresh());
            timers.Once("expire", TimeSpan.FromMinutes(5), self => self.Expire());   // each call postpones this tick
            return quote.Price;
        }

        public async ValueTask Refresh()
        {
            // Fetch first. If a method throws after it has used a live object, Mesh drops the object.
            var price = await exchange.FetchAsync(key.Value);
            cache.Value.Price = price;
        }

        public ValueTask Expire()
        {
            cache.Reset();
            timers.Cancel("refresh");
            return default;
        }
    }
    // end recipe
}
