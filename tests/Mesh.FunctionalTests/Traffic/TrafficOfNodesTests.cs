using Mesh.Administration;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.FunctionalTests.Traffic;

/// <summary>The traffic that real nodes report over the control plane.</summary>
public sealed class TrafficOfNodesTests
{
    private const int Requests = 3_000;

    [Fact]
    public async Task WhatOneNodeSentCameToAllOfThemAndTheBusyKeyIsFoundAtItsOwner()
    {
        await using var cluster = await TestCluster.StartAsync(3, mesh => mesh.AddService<EchoHandler>("echo"));
        for (var i = 0; i < Requests; i++)
        {
            var key = i % 3 == 0 ? "busy" : $"key-{i}";
            Assert.Equal(Outcome.Replied, (await cluster[0].Client.SendAsync("echo", key, new byte[] { 1 })).Outcome);
        }

        Assert.Equal(Reason.UnknownService, (await cluster[0].Client.SendAsync("none", "key", default)).Reason);

        await Eventually.Async( // a service sends its reply before it releases the request's slot
            () => cluster.Nodes.All(node => node.Runtime.Services.All.All(host => host.Pending == 0)),
            () => "a request is still running",
            Patience);
        var queryClient = cluster[1].Services.GetRequiredService<INodeQueryClient>();
        var traffic = await queryClient.AskAllAsync(NodeQueryKinds.Traffic, Nothing.Instance, default);
        Assert.All(traffic, one => Assert.Null(one.Fault));
        Assert.Equal([Requests, 0, 0], traffic.Select(one => one.Value!.Sent));
        Assert.Equal(Requests, traffic.Sum(one => one.Value!.Came));
        Assert.All(traffic, one => Assert.True(one.Value!.Came > 0, one.Node));
        Assert.All(traffic, one => Assert.Equal((0, 0), (one.Value!.Failed, one.Value.Running)));
        Assert.InRange(traffic[0].Value!.Latencies.Sum(), 1, Requests); // at most one latency is recorded per millisecond
        Assert.All(traffic, one => Assert.Equal(2, one.Value!.Opinions.Peers.Length));

        var busiest = await queryClient.AskAllAsync(NodeQueryKinds.Busiest, new BusiestKeysQuery("echo", 100), default);
        var owner = cluster[0].State.Explain("echo", "busy")!.Owner;
        var rates = busiest.Single(one => one.Node == owner).Value!.Services.Single();
        Assert.Equal("busy", rates.Keys[0].Key);
        Assert.InRange(rates.Keys[0].AtLeast, rates.PerSecond * Requests / 3 / Requests * 0.99, rates.PerSecond);
        Assert.All(
            busiest.Where(one => one.Node != owner),
            one => Assert.DoesNotContain(one.Value!.Services.Single().Keys, key => key.Key == "busy"));
        var none = await queryClient.AskAllAsync(NodeQueryKinds.Busiest, new BusiestKeysQuery("none", 100), default);
        Assert.All(none, one => Assert.Empty(one.Value!.Services));
    }

    [Fact]
    public async Task WhatFailsIsCounted()
    {
        await using var cluster = await TestCluster.StartAsync(1, mesh => mesh.AddService<FailingHandler>("failing"));
        Assert.Equal(Outcome.HandlerFailed, (await cluster[0].Client.SendAsync("failing", "key", default)).Outcome);

        var now = TrafficAnswer.Of(cluster[0].Runtime.ManagedNode);
        Assert.Equal((1, 1, 1), (now.Sent, now.Failed, now.Came));
    }

    private sealed class FailingHandler : IServiceHandler
    {
        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("no");
    }
}
