using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>The states that real nodes send each other.</summary>
public sealed class StateExchangeClusterTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;

    public async Task InitializeAsync() =>
        _cluster = await TestCluster.StartAsync(3, mesh => mesh.AddService<EchoHandler>("echo"));

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task EachNodeHearsEachOthersRingAndState()
    {
        foreach (var node in _cluster.Nodes)
        {
            foreach (var peer in _cluster.Nodes.Where(other => other != node))
            {
                await Eventually.Async(
                    () => Ring(node, peer)?.State == new RingState("echo", peer.RingOf("echo").Digest, 0, true)
                        && Node(node, peer)?.State is { Draining: false, Doubt: 1 },
                    () => $"{node.Name} heard {Ring(node, peer)} and {Node(node, peer)} of {peer.Name}",
                    Patience);
            }
        }
    }

    [Fact]
    public async Task AChangeIsToldAtOnceAndRefreshedEachSecond()
    {
        var (sender, receiver) = (_cluster[0], _cluster[1]);
        sender.Runtime.Plane.States.Publish(own => own with { Draining = true });
        await Eventually.Async(
            () => Node(receiver, sender) is { State.Draining: true }, () => $"{Node(receiver, sender)}", Patience);
        var first = Node(receiver, sender)!.Value.At;

        await Eventually.Async(
            () => Node(receiver, sender)!.Value.At > first + TimeSpan.FromSeconds(0.5), () => "no refresh", Patience);
    }

    private static Received<RingState>? Ring(TestNode node, TestNode peer) =>
        node.Runtime.Plane.States.RingOf(peer.Runtime.Plane.Self!.From, "echo");

    private static Received<NodeState>? Node(TestNode node, TestNode peer) =>
        node.Runtime.Plane.States.NodeOf(peer.Runtime.Plane.Self!.From);
}
