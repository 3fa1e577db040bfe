using System.Diagnostics.Metrics;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

public sealed class ClusterTests(ITestOutputHelper output)
{
    private readonly TestServices _test = new(output);

    [Fact]
    public async Task ClustersOfOneProcessKnowNothingOfEachOther()
    {
        var clusters = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _test.StartAsync(2)));

        await clusters[0].KillNode("node1");

        Assert.Equal([1, 2, 2], clusters.Select(cluster => cluster.Nodes.Count));
        Assert.All(await Task.WhenAll(clusters.Select(cluster => TestServices.SendAsync(cluster, "counter"))), count => Assert.Equal("1", count));
        await Task.WhenAll(clusters.Select(cluster => cluster.DisposeAsync().AsTask()));
    }

    /// <summary>Akka.Remote has a cache for each thread, which would keep a disposed node in memory.</summary>
    [Fact]
    public async Task Dispose_StoppedAndKilledNodes_ReleasesAkkasCacheOfResolvedActors()
    {
        var cluster = await _test.StartAsync(2);
        var systems = cluster.Nodes.Select(node => (ExtendedActorSystem)node.Services.GetRequiredService<ActorSystem>()).ToArray();
        await cluster.KillNode("node1");
        Assert.DoesNotContain(systems, IsReleased);

        await cluster.DisposeAsync();

        Assert.All(systems, system => Assert.True(IsReleased(system)));

        static bool IsReleased(ExtendedActorSystem system) =>
            Record.Exception(() => system.Provider.ResolveActorRef($"{system.Provider.DefaultAddress}/user")) is ObjectDisposedException;
    }

    /// <summary>.NET keeps each meter, and so its node, in a static list until the meter is disposed of.</summary>
    [Fact]
    public async Task Dispose_KilledNode_DisposesOfItsMeters()
    {
        var cluster = await _test.StartAsync(2);
        var meters = cluster.Nodes[0].Services.GetRequiredService<IMeterFactory>();
        await cluster.KillNode(cluster.Nodes[0].Name);
        Assert.NotNull(meters.Create("before"));

        await cluster.DisposeAsync();

        Assert.Throws<ObjectDisposedException>(() => meters.Create("after"));
    }

    [Fact]
    public async Task Dispose_KilledNodeWithMeterFactoryOfTest_LeavesTheFactory()
    {
        await using var own = new ServiceCollection().AddMetrics().BuildServiceProvider();
        var meters = own.GetRequiredService<IMeterFactory>();
        var cluster = await MeshTestCluster.StartAsync(
            2, _test.Clock, mesh => mesh.AddService<Counter>("counter"), new() { Services = services => services.AddSingleton(meters) });
        await cluster.KillNode("node1");

        await cluster.DisposeAsync();

        Assert.NotNull(meters.Create("after"));
    }

    [Fact]
    public async Task AMistakeInTheTestIsNamed()
    {
        await using var cluster = await _test.StartAsync(1);

        var fault = await Assert.ThrowsAsync<ArgumentException>(() => cluster.KillOwnerOf("cuonter", "anna"));

        Assert.Contains("counter, note, slow", fault.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.StopNode("node2"));
        await Assert.ThrowsAsync<ArgumentException>(() => cluster.StartNode("node1"));
    }

    [Fact]
    public async Task AServiceThatCannotBeCreatedIsNamed()
    {
        var fault = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => MeshTestCluster.StartAsync(1, _test.Clock, mesh => mesh.AddService<Note>("note")));

        Assert.Contains(nameof(Store), fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ANewNodeGetsKeys()
    {
        await using var cluster = await _test.StartAsync(1);

        await cluster.StartNode();

        Assert.Equal(["node1", "node2"], Enumerable.Range(0, 50).Select(key => cluster.OwnerOf("counter", $"{key}").Name).Distinct().Order());
    }

    [Fact]
    public async Task TheNodesLogIsWrittenToTheTest()
    {
        var lines = new List<string>();
        await using (await MeshTestCluster.StartAsync(1, _test.Clock, mesh => mesh.AddService<Counter>("counter"), new() { Log = lines.Add }))
        {
        }

        Assert.Contains(lines, line => line.Contains("node1 Information Mesh: ", StringComparison.Ordinal));
    }
}
