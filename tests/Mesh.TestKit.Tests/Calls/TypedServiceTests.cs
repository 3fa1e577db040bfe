using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

public sealed class TypedServiceTests(ITestOutputHelper output)
{
    [Fact]
    [Fast]
    public async Task AServiceIsCalledByItsContract()
    {
        using var prices = new FakePrices { Cents = 450 };
        await using var cluster = await StartAsync(prices);

        await cluster.Get<ICart>("anna").Add("tea", 2);
        prices.Cents = 500;
        await cluster.Get<ICart>("anna").Add("cup", 1);

        Assert.Equal(["2 tea: 900", "1 cup: 500"], (await cluster.Get<ICart>("anna").Show()).Lines);
        Assert.False(prices.IsDisposed);
    }

    [Fact]
    [Fast]
    public async Task ACallThatIsRepeatedWithItsIdRunsOnce()
    {
        using var prices = new FakePrices();
        await using var cluster = await StartAsync(prices);
        var once = new RequestOptions { RequestId = "order-1" };

        await cluster.Get<ICart>("anna", once).Add("tea", 2);
        await cluster.Get<ICart>("anna", once).Add("tea", 2);

        Assert.Single((await cluster.Get<ICart>("anna").Show()).Lines);
    }

    [Fact]
    public async Task AFailingCallShowsTheExceptionOfTheServiceThatThrewIt()
    {
        await using var cluster = await StartAsync(new BrokenPrices());

        var error = await Assert.ThrowsAsync<MeshException>(() => cluster.Get<ICart>("anna").Add("tea", 2).AsTask()); // the cart asks for the price

        Assert.Contains("System.IO.IOException: The disk is full.", error.Message, StringComparison.Ordinal);
        Assert.Contains("at Mesh.TestKit.Tests.TypedServiceTests.BrokenPrices.Total", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ACrashTakesNothingThatACallerHasHeardOf()
    {
        using var prices = new FakePrices();
        await using var cluster = await StartAsync(prices);
        await cluster.Get<ICart>("anna").Add("tea", 2);

        var killed = await cluster.KillOwnerOf<ICart>("anna");

        Assert.Single((await cluster.Get<ICart>("anna").Show()).Lines);
        Assert.NotEqual(killed.Name, cluster.OwnerOf<ICart>("anna").Name);
        Assert.Throws<ArgumentException>(() => cluster.OwnerOf<IDisposable>("anna"));
    }

    [Fact]
    public async Task ANodeThatLosesSightOfTheOthersForAMomentKeepsItsState()
    {
        using var prices = new FakePrices();
        var log = new System.Collections.Concurrent.ConcurrentQueue<string>();
        await using var cluster = await StartAsync(prices, log.Enqueue, "mesh { lease.duration = 1500ms, state.store = memory }");
        await cluster.Get<ICart>("anna").Add("tea", 2);
        var owner = cluster.OwnerOf<ICart>("anna").Name;

        await cluster.Cut(owner); // for longer than its lease, and not long enough to remove it
        await cluster.Reconnect(owner);

        Assert.Contains(log, line => line.Contains("Suspending service 'cart'", StringComparison.Ordinal));
        Assert.Equal(owner, cluster.OwnerOf<ICart>("anna").Name);
        Assert.Single((await cluster.Get<ICart>("anna").Show()).Lines);
    }

    [Fact]
    public async Task SettingsInCodeCount()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            1,
            new FakeTimeProvider(),
            mesh => mesh.AddService<Counter>("counter").Set("mesh.services.counter.passivate-after", "1h"),
            new() { Hocon = "mesh.services.counter.queue-limit = 7" });

        var counter = cluster.Nodes[0].State.DefinitionOf("counter");
        Assert.Equal((TimeSpan.FromHours(1), 7), (counter.PassivateAfter, counter.QueueLimit));
    }

    private Task<MeshTestCluster> StartAsync(IPrices prices, Action<string>? log = null, string hocon = "") => MeshTestCluster.StartAsync(
        nodes: 3,
        new FakeTimeProvider(),
        mesh => mesh.AddService<ICart, CartService>().AddFake<IPrices>(prices),
        new() { Log = log ?? output.WriteLine, Hocon = hocon });

    private sealed class BrokenPrices : IPrices
    {
        public ValueTask<int> Total(int count) => throw new IOException("The disk is full.");
    }
}
