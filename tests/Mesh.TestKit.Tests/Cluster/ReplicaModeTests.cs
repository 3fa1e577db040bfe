using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests;

/// <summary>Applications that call <c>UsePostgresCluster</c>, in the test kit.</summary>
public sealed class ReplicaModeTests
{
    private const string Database = "Host=db.invalid;Username=shop";

    [Fact]
    public async Task Start_StoredServices_NeedsNoDatabaseAndKeepsStateThroughAKill()
    {
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 2,
            new FakeTimeProvider(),
            mesh => mesh.UsePostgresCluster(Database).AddService<IBasket, BasketService>().AddService<IShelf, ShelfService>());
        var anna = cluster.Get<IBasket>("anna");
        await anna.Add("tea", 2);
        Assert.Equal("2 tea", await anna.Show());

        await cluster.KillOwnerOf<IBasket>("anna");

        Assert.Equal("2 tea", await anna.Show());
    }

    [Fact]
    public async Task Start_StrictActorWithoutStoredState_IsRefusedAsInProduction()
    {
        var exception = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => MeshTestCluster.StartAsync(nodes: 1, new FakeTimeProvider(), mesh => mesh.UsePostgresCluster(Database).AddService<Counter>("counter")));

        Assert.Contains("mesh.services.counter.affinity = preferred", Assert.Single(exception.Faults), StringComparison.Ordinal);
    }
}
