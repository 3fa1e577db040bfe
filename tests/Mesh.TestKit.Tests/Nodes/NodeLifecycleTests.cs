using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>How nodes behave while another node joins, after a pause, and after they have exited.</summary>
public sealed class NodeLifecycleTests(ITestOutputHelper output)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly TestServices _test = new(output);

    [Fact]
    public async Task Dispose_SecondCall_DoesNotThrow()
    {
        var cluster = await _test.StartAsync(1);
        await cluster.DisposeAsync();

        Assert.Null(await Record.ExceptionAsync(async () => await cluster.DisposeAsync()));
    }

    [Fact]
    public async Task Readiness_JoiningNodeIsSlowToAcceptConnections_OtherNodesStayReady()
    {
        const int Refusals = 10;
        await using var cluster = await _test.StartAsync(2);
        var node1 = cluster.Nodes[0].State;
        var observed = new ConcurrentQueue<Readiness>();
        cluster.Network.RefusesDataConnection = target =>
        {
            if (target != "node3" || observed.Count >= Refusals)
            {
                return false;
            }

            if (node1.View.Members.Any(member => member is { Name: "node3", Status: Akka.Cluster.MemberStatus.Up }))
            {
                observed.Enqueue(node1.Readiness);
            }

            return true;
        };

        await cluster.StartNode();

        Assert.All(observed, readiness => Assert.Empty(readiness.Faults));
        Assert.Contains(observed, readiness => readiness.Checks.Any(check => check is { Name: "links", Warning: not null }));
        Assert.All(node1.Peers, peer => Assert.True(peer.Connected, $"StartNode returned before node1 had connected to {peer.Node}."));
    }

    [Fact]
    public async Task Cluster_AllNodesPausedForLongerThanExitAfter_KeepsRunning()
    {
        // After the pause, members may be unreachable until the next heartbeat. A real cluster waits for seconds before it removes them,
        // but the test kit does not wait at all.
        await using var cluster = await _test.StartAsync(3, "akka.cluster.failure-detector.acceptable-heartbeat-pause = 2m");
        await TestServices.SendAsync(cluster, "note", "hello");

        cluster.ClusterTime.Skip(TimeSpan.FromSeconds(45));
        await cluster.Pass(TimeSpan.FromSeconds(20));

        Assert.Equal(3, cluster.Nodes.Count);
        Assert.Equal("hello", await TestServices.SendAsync(cluster, "note"));
    }

    [Fact]
    public async Task SendAsync_NodeHasExited_FailsAtOnceWithTheReason()
    {
        await using var cluster = await _test.StartAsync(2);
        var node = cluster.Nodes[0];
        var (client, state) = (node.Client, node.State);

        await cluster.Cut(node.Name);
        await cluster.Pass(TimeSpan.FromSeconds(30));
        var result = await client.SendAsync("counter", "anna", default).AsTask().WaitAsync(Patience);

        Assert.Equal((Outcome.Unreachable, Reason.NoCandidate), (result.Outcome, result.Reason));
        Mentions.All(result.Detail!, "this node has exited with code 70");
        var cancelled = await Assert.ThrowsAsync<OperationCanceledException>(() => state.WaitUntilReadyAsync().WaitAsync(Patience));
        Mentions.All(cancelled.Message, "exited with code 70");
    }

    [Fact]
    public async Task StartAsync_HostedServiceNeverStarts_TimeoutNamesNodeAndService()
    {
        var startClock = new FakeTimeProvider();
        var stuckNodes = 0;
        var options = new MeshTestOptions
        {
            StartClock = startClock,
            Services = services => services.AddHostedService(_ => new StuckService(() => Interlocked.Increment(ref stuckNodes))),
        };
        var start = MeshTestCluster.StartAsync(1, _test.Clock, mesh => mesh.AddService<Counter>("counter"), options);
        await Eventually.Async(() => Volatile.Read(ref stuckNodes) == 2, () => "node1 and the client did not reach the service", Patience);

        startClock.Advance(options.Timeout);

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => start);
        Mentions.All(timeout.Message, "did not start", nameof(StuckService), "MeshTestOptions.Timeout");
        Assert.Matches("The node (node1|client) ", timeout.Message);
    }

    [Fact]
    public async Task StartNode_ConstructorBlocks_TimeoutNamesNodeAndService()
    {
        var startClock = new FakeTimeProvider();
        var gate = new ConstructorGate();
        var options = new MeshTestOptions { StartClock = startClock, Services = services => services.AddSingleton(gate) };
        await using var cluster = await MeshTestCluster.StartAsync(1, _test.Clock, mesh => mesh.AddService<BlockingHandler>("blocking"), options);
        gate.IsClosed = true;
        var start = cluster.StartNode();
        await gate.Reached.Task.WaitAsync(Patience);

        startClock.Advance(options.Timeout);

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => start);
        gate.Released.SetResult();
        Mentions.All(timeout.Message, "node2", "constructor", "'blocking'");
    }

    private sealed class StuckService(Action onStart) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            onStart();
            return Task.Delay(Timeout.Infinite, cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class ConstructorGate
    {
        public bool IsClosed { get; set; }

        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new();
    }

    private sealed class BlockingHandler : IServiceHandler
    {
        public BlockingHandler(ConstructorGate gate)
        {
            if (gate.IsClosed)
            {
                gate.Reached.SetResult();
                gate.Released.Task.Wait();
            }
        }

        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken) => new(Reply.With(request.Payload));
    }
}
