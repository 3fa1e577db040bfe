using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

public sealed class NodeEndTests(ITestOutputHelper output)
{
    private readonly TestServices _test = new(output);

    [Fact]
    public async Task ANewNodeServesTheKeysOfAKilledOne()
    {
        await using var cluster = await _test.StartAsync(3);
        Assert.Equal("1", await TestServices.SendAsync(cluster, "counter"));
        Assert.Equal("2", await TestServices.SendAsync(cluster, "counter"));

        var killed = await cluster.KillOwnerOf("counter", "anna");
        _test.Clock.Advance(TimeSpan.FromMinutes(31));

        Assert.Equal("1", await TestServices.SendAsync(cluster, "counter"));
        Assert.NotEqual(killed.Name, cluster.OwnerOf("counter", "anna").Name);
        Assert.Equal(2, cluster.Nodes.Count);
    }

    [Fact]
    public async Task AKilledNodeSavesNothing()
    {
        await using var cluster = await _test.StartAsync(3);
        await TestServices.SendAsync(cluster, "note", "hello");

        await cluster.KillOwnerOf("note", "anna");

        Assert.Equal("", await TestServices.SendAsync(cluster, "note"));
        Assert.Empty(_test.Store.Saved);
    }

    [Fact]
    public async Task AStoppedNodeHandsItsKeysOver()
    {
        await using var cluster = await _test.StartAsync(3);
        await TestServices.SendAsync(cluster, "note", "hello");

        var owner = cluster.OwnerOf("note", "anna").Name;
        await cluster.StopNode(owner);
        Assert.Equal("hello", await TestServices.SendAsync(cluster, "note"));

        await cluster.StartNode(owner);
        Assert.Equal(owner, cluster.OwnerOf("note", "anna").Name);
        Assert.Equal("hello", await TestServices.SendAsync(cluster, "note"));
    }

    [Fact]
    public async Task ANodeThatIsCutOffLosesItsKeys()
    {
        await using var cluster = await _test.StartAsync(3);
        await TestServices.SendAsync(cluster, "note", "hello");
        var owner = cluster.OwnerOf("note", "anna");

        await cluster.Cut(owner.Name);
        await cluster.Pass(TimeSpan.FromSeconds(30));

        Assert.NotEqual(owner.Name, cluster.OwnerOf("note", "anna").Name);
        Assert.Equal("hello", await TestServices.SendAsync(cluster, "note"));
    }

    [Fact]
    public async Task NodesThatAreJoinedAgainGoOn()
    {
        await using var cluster = await _test.StartAsync(3);
        await TestServices.SendAsync(cluster, "counter");

        await cluster.Cut("node1", "node2");
        Assert.Contains(cluster.Nodes[0].State.Peers, peer => peer is { Node: "node2", Connected: false });

        await cluster.Reconnect("node1", "node2");
        Assert.All(cluster.Nodes[0].State.Peers, peer => Assert.True(peer.Connected));
        Assert.Equal("2", await TestServices.SendAsync(cluster, "counter"));
    }

    [Fact]
    public async Task ANodeMayTakeLongToClose()
    {
        var closed = 0;
        var cluster = await MeshTestCluster.StartAsync(
            1,
            _test.Clock,
            mesh => mesh.AddService<Counter>("counter"),
            new() { Services = services => services.AddHostedService(_ => new Closing(() => Interlocked.Increment(ref closed))) });

        await cluster.DisposeAsync();

        Assert.Equal(2, closed); // the client's node has one, too
    }

    /// <summary>Closes something that needs real time: a file, or a connection.</summary>
    private sealed class Closing(Action close) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
            close();
        }
    }
}
