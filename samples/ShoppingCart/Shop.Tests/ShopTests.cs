using Mesh;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Shop.Tests;

public sealed class ShopTests(ITestOutputHelper output)
{
    private readonly FakeTimeProvider _clock = new();
    private readonly PriceStore _store = new();

    [Fact]
    public async Task ACustomerPaysWhatIsInTheCart()
    {
        await using var cluster = await StartAsync();
        var cart = cluster.Get<ICart>("anna");

        await cart.Add("tea", 2);
        await cart.Add("cup", 1);

        Assert.Equal(1_600, (await cart.CheckOut()).Cents);
        Assert.Empty((await cart.Show()).Lines);
    }

    [Fact]
    public async Task AnArticleThatNobodySellsIsRefused()
    {
        await using var cluster = await StartAsync();

        var error = await Assert.ThrowsAsync<MeshException>(() => cluster.Get<ICart>("anna").Add("gold", 1).AsTask());

        Assert.Equal("unknown-article", error.Code);
    }

    [Fact]
    public async Task ACrashLeavesTheCartsOfItsNode()
    {
        await using var cluster = await StartAsync();
        await cluster.Get<ICart>("anna").Add("tea", 2);

        await cluster.KillOwnerOf<ICart>("anna");

        Assert.Single((await cluster.Get<ICart>("anna").Show()).Lines); // another node answers
    }

    [Fact]
    public async Task EachOrderIsCountedOnceWhileANodeCrashes()
    {
        await using var cluster = await StartAsync();
        await cluster.Get<ICart>("anna").Add("tea", 2);
        await cluster.Get<ICart>("ben").Add("cup", 1);

        await cluster.Get<ICart>("anna").CheckOut();
        await cluster.KillOwnerOf<ISales>(OrderPlaced.Key);
        await cluster.Get<ICart>("anna").CheckOut(); // an empty cart creates no order
        await cluster.Get<ICart>("ben").CheckOut();

        var sales = cluster.Get<ISales>(OrderPlaced.Key);
        for (var second = 0; second < 120 && (await sales.Show()).Cents < 1_600; second++)
        {
            _clock.Advance(TimeSpan.FromSeconds(1)); // other nodes find the events that the crashed node did not deliver
            await cluster.Settle();
        }

        Assert.Equal(new Sales { Orders = 2, Cents = 1_600 }, await sales.Show());
    }

    [Fact]
    public async Task TheEleventhRequestInTenSecondsWaits()
    {
        await using var cluster = await StartAsync();
        var limiter = cluster.Get<IRateLimiter>("anna");
        for (var request = 1; request <= 10; request++)
        {
            Assert.Equal(TimeSpan.Zero, await limiter.Take());
        }

        _clock.Advance(TimeSpan.FromSeconds(7));
        Assert.Equal(TimeSpan.FromSeconds(3), await limiter.Take());

        _clock.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal(TimeSpan.Zero, await limiter.Take());
    }

    [Fact]
    public async Task APriceIsLoadedOnceForAllWhoAsk()
    {
        await using var cluster = await StartAsync();
        var answer = new TaskCompletionSource();
        _store.Ready = answer.Task;

        var asked = cluster.Nodes.SelectMany(node => Enumerable.Range(0, 20).Select(
            _ => node.Services.GetRequiredService<IMesh>().Get<IPrices>("tea").Cents().AsTask())).ToArray();
        await cluster.Settle(); // all calls are waiting for the store
        answer.SetResult();

        Assert.All(await Task.WhenAll(asked), price => Assert.Equal(450, price));
        Assert.Equal(1, _store.Loads);
    }

    private Task<MeshTestCluster> StartAsync() => MeshTestCluster.StartAsync(
        nodes: 3,
        _clock,
        mesh => mesh
            .AddService<ICart, CartService>()
            .AddService<IRateLimiter, RateLimiterService>()
            .AddService<ISales, SalesService>()
            .AddService<IPrices, PriceService>(),
        new()
        {
            Services = services => services.AddSingleton<IPriceStore>(_store).AddHybridCache(),
            Log = output.WriteLine,
        });

    private sealed class PriceStore : IPriceStore
    {
        private int _loads;

        public int Loads => _loads;

        public Task Ready { get; set; } = Task.CompletedTask;

        public async ValueTask<int?> LoadAsync(string sku, CancellationToken cancellation)
        {
            Interlocked.Increment(ref _loads);
            await Ready;
            return sku switch { "cup" => 700, "tea" => 450, _ => null };
        }
    }
}
