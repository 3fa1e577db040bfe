using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Mesh.Transport;
using Mesh.Upstreams;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Forwarding;

/// <summary>Clusters in which only some nodes have a gateway.</summary>
public sealed class MixedClusterTests
{
    [Fact]
    public async Task Entries_ThatReachANodeWithoutAGateway_AreDiscardedWithoutAnError()
    {
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 2, others: 1);
        var plain = cluster.Nodes[2];
        var discarded = new ConcurrentQueue<string>();
        plain.System.EventStream.Subscribe(plain.System.ActorOf(Props.Create(() => new DiscardRecorder(discarded))), typeof(AllDeadLetters));

        await cluster.AddServerAsync("a");
        await cluster.HealthyAsync(1);
        await Eventually.Async(() => discarded.Any(name => name is "Write" or "DeltaPropagation"), () => string.Join(", ", discarded), Patience);

        Assert.Equal("a", await cluster.Gateways[1].GetStringAsync("/http/orders/"));
        Assert.Equal(0, plain.Services.GetRequiredService<DroppedMessages>().Count);
        await cluster.Nodes.AgreedAsync();
    }

    [Fact]
    public async Task Pbm_ConnectedToEachKindOfNode_ListsTheUpstreamsOrNamesTheMissingGateway()
    {
        const string Orders = """mesh.upstreams.orders.instances.a.address = "http://127.0.0.1:9" """;
        var (withGateway, withoutGateway) = (Ports.Free(), Ports.Free());
        await using var cluster = await ForwardingCluster.StartAsync(nodes: 1, hocon: $"{Orders}\npetabridge.cmd.port = {withGateway}");
        await using var plain = await TestNode.StartAsync(TestNode.Build(
            cluster.Nodes.CreateConfig("plain", $"petabridge.cmd.port = {withoutGateway}"), _ => { }));
        await plain.State.WaitUntilReadyAsync().WaitAsync(Patience);
        await Eventually.Async(() => cluster.Nodes[0].Upstreams.Table.ByName.Count == 1, () => "the upstream is not known", Patience);

        Mentions.All((await ClientRun.Of($"127.0.0.1:{withGateway} mesh upstreams")).Output, "orders.mesh");
        (await ClientRun.Of($"127.0.0.1:{withoutGateway} mesh upstreams")).AssertFailed(1, "this node has no gateway", "MapMesh");
        (await ClientRun.Of($"127.0.0.1:{withoutGateway} mesh upstreams orders --json")).AssertFailed(1, "this node has no gateway");
    }

    /// <summary>Records the types of the messages that were sent to the missing replicator.</summary>
    private sealed class DiscardRecorder : ReceiveActor
    {
        public DiscardRecorder(ConcurrentQueue<string> names) => Receive<AllDeadLetters>(
            letter => letter.Recipient.Path.Name == UpstreamEntry.ReplicatorName, letter => names.Enqueue(letter.Message.GetType().Name));
    }
}
