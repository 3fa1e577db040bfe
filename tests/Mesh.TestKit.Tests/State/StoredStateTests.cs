using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>What outlives nodes in a test.</summary>
public sealed class StoredStateTests(ITestOutputHelper output) : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;
    private readonly FakeTimeProvider _clock = new();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task AReminderFiresAtItsTimeWhoeverOwnsTheKeyThen()
    {
        await using var cluster = await StartAsync();
        var anna = cluster.Get<IBasket>("anna");
        await anna.Add("tea", 2);

        await cluster.KillOwnerOf<IBasket>("anna");
        _clock.Advance(TimeSpan.FromMinutes(29));
        Assert.Equal("2 tea", await anna.Show());

        _clock.Advance(TimeSpan.FromMinutes(2));
        Assert.Equal("", await anna.Show());
    }

    [Fact]
    public async Task AMessageHasArrivedWhenTheClusterIsSettled()
    {
        await using var cluster = await StartAsync();

        await cluster.Get<IBasket>("anna").Add("tea", 2);
        await cluster.Get<IBasket>("ben").Add("tea", 3);
        await cluster.Settle();

        Assert.Equal(5, await cluster.Get<IShelf>("tea").Taken());
    }

    [Fact]
    public async Task WithoutAStoreACrashTakesWhatIsInMemory()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            3, _clock, mesh => mesh.AddService<IShelf, ShelfService>(), new() { Log = output.WriteLine, Hocon = "mesh.state.store = memory" });
        await cluster.Get<IShelf>("tea").Take(2);

        await cluster.KillOwnerOf<IShelf>("tea");

        Assert.Equal(0, await cluster.Get<IShelf>("tea").Taken());
    }

    [Fact]
    public async Task Hocon_StateSettingThatNamesNoStore_KeepsTheStoreInMemory()
    {
        await using var cluster = await StartAsync("mesh.state.suspect-wait = 0s");
        await cluster.Get<IShelf>("tea").Take(2);

        await cluster.KillOwnerOf<IShelf>("tea");

        Assert.Equal(2, await cluster.Get<IShelf>("tea").Taken());
    }

    [Fact]
    public async Task TheStoreMayBeARealOne()
    {
        await using var cluster = await StartAsync($"mesh.state.directory = \"{_directory.Replace('\\', '/')}\"");
        await cluster.Get<IBasket>("anna").Add("tea", 2);

        await cluster.KillOwnerOf<IBasket>("anna");

        Assert.Equal("2 tea", await cluster.Get<IBasket>("anna").Show());
        Assert.NotEmpty(Directory.GetFiles(_directory));
    }

    private Task<MeshTestCluster> StartAsync(string hocon = "") => MeshTestCluster.StartAsync(
        nodes: 3,
        _clock,
        mesh => mesh.AddService<IBasket, BasketService>().AddService<IShelf, ShelfService>(),
        new() { Log = output.WriteLine, Hocon = hocon });
}
