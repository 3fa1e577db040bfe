using System.Diagnostics;
using System.Text;
using Akka.Actor;
using Akka.Cluster;
using Mesh.FunctionalTests.Nodes;
using Xunit.Abstractions;

namespace Mesh.FunctionalTests.Remoting;

/// <summary>Strangers at the control planes of two real nodes without TLS.</summary>
public sealed class HostilePeersTests(HostilePeersTests.TwoNodes nodes, ITestOutputHelper output) : IClassFixture<HostilePeersTests.TwoNodes>
{
    private readonly TestCluster _cluster = nodes.Cluster;

    public static TheoryData<string, byte[]> Garbage => new()
    {
        { "HTTP", Encoding.ASCII.GetBytes("GET / HTTP/1.1\r\nHost: mesh\r\n\r\n") },
        { "a TLS hello", [0x16, 0x03, 0x01, 0x02, 0x00, 0x01, 0x00, 0x01, 0xfc, 0x03, 0x03, 0x00] },
        { "a negative length", [0xff, 0xff, 0xff, 0xff, 0] },
        { "a huge length", [0xff, 0xff, 0xff, 0x7f, 0] },
        { "a long greeting", [0x00, 0xf0, 0x01, 0x00, 0] },
        { "an empty frame", [0, 0, 0, 0] },
        { "a frame of noise", RawPeer.Frame([0xde, 0xad, 0xbe, 0xef, 1, 2, 3]) },
        { "no greeting, but a payload", RawPeer.Frame([10, 2, 1, 2]) },
        { "a greeting and then noise", [.. RawPeer.Frame(Greeting.Of("odd", "nowhere.invalid", 1, 1)), .. RawPeer.Frame([0xde, 0xad])] },
        { "a greeting and then a huge length", [.. RawPeer.Frame(Greeting.Of("odd", "nowhere.invalid", 2, 1)), 0xff, 0xff, 0xff, 0x7f] },
        { "a system that is called nothing", RawPeer.Frame(Greeting.Of("", "", -1, ulong.MaxValue)) },
        { "part of a greeting, and then nothing", [100, 0, 0, 0, 18] },
    };

    [Theory]
    [MemberData(nameof(Garbage))]
    public async Task AStrangerIsHungUpOnAndNobodyElseIsHarmed(string what, byte[] bytes)
    {
        using var stranger = await RawPeer.DialAsync(Port);
        var waited = Stopwatch.StartNew();
        await stranger.SendAsync(bytes);
        await stranger.WaitForCloseAsync(Patience);
        output.WriteLine($"{what}: hung up after {waited.Elapsed.TotalSeconds:0.000} s");

        await GoesOnAsync();
    }

    [Fact]
    public async Task Peer_SendsItsGreetingSlowly_IsDisconnected()
    {
        using var slow = await RawPeer.DialAsync(Port);
        var greeting = RawPeer.Frame(Greeting.Of("slow", "nowhere.invalid", 1, 1));
        var waited = Stopwatch.StartNew();
        for (var i = 0; i < greeting.Length - 1 && await slow.SendAsync(greeting.AsMemory(i, 1)); i++)
        {
            Assert.True(waited.Elapsed < Patience, "it is still let");
            await Task.Delay(200);
        }

        await slow.WaitForCloseAsync(Patience);
        await GoesOnAsync();
    }

    [Fact]
    public async Task AThousandThatSayNothingKeepNobodyOut()
    {
        var idle = new List<RawPeer>();
        try
        {
            for (var i = 0; i < 1_000; i++)
            {
                idle.Add(await RawPeer.DialAsync(Port));
            }

            await GoesOnAsync();
            await using var outside = OutsideSystem.Start();
            Assert.True((await outside.RequestAsync(Port, "tally", "a newcomer's")).IsReplied);
        }
        finally
        {
            idle.ForEach(peer => peer.Dispose());
        }
    }

    [Fact]
    public async Task Peer_ClaimsAMembersAddress_DoesNotChangeMembership()
    {
        var member = _cluster[1].Runtime.Options.Node;
        var start = (uint)Cluster.Get(_cluster[1].System).SelfUniqueAddress.Uid;
        var incarnations = Incarnations();
        foreach (var uid in (ulong[])[start, start, start])
        {
            using var liar = await RawPeer.DialAsync(Port);
            await liar.SendAsync(RawPeer.Frame(Greeting.Of("mesh", member.Hostname, member.Port, uid)));
            await liar.FrameAsync(Patience);
        }

        await GoesOnAsync();
        Assert.Equal(incarnations, Incarnations());
    }

    /// <summary>
    /// A node that a member has quarantined ends with exit code 70. If strangers could cause this, they could end any node.
    /// </summary>
    [Fact]
    public async Task Peer_ClaimsThatThisNodeIsQuarantined_DoesNotStopTheNode()
    {
        var system = _cluster[0].System;
        var told = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe(
            system.ActorOf(Props.Create(() => new Ear(told))), typeof(Akka.Remote.ThisActorSystemQuarantinedEvent));
        using var stranger = await RawPeer.DialAsync(Port);
        await stranger.SendAsync(RawPeer.Frame(Greeting.Of("odd", "nowhere.invalid", 3, 1)));
        await stranger.FrameAsync(Patience);
        await stranger.SendAsync(RawPeer.Frame([0x12, 0x02, 0x08, 0x05])); // disassociate: quarantined
        await told.Task.WaitAsync(Patience);

        // The event is published to all subscribers when its publisher answers, and handled when the lease actor answers.
        await system.ActorSelection("/system/endpointManager").ResolveOne(Patience);
        await system.ActorSelection("/user/mesh/lease").ResolveOne(Patience);
        Assert.Null(CoordinatedShutdown.Get(system).ShutdownReason);
        await GoesOnAsync();
    }

    [Fact]
    public async Task FramesThatAreSentAgainDoNothingTwice()
    {
        RecordingTransport.Sent.Clear();
        await using var outside = OutsideSystem.Start(
            "akka.remote.dot-netty.tcp.transport-class = \"Mesh.FunctionalTests.Remoting.RecordingTransport, Mesh.FunctionalTests\"");
        var incarnations = Incarnations();
        Assert.True((await outside.RequestAsync(Port, "tally", "captured", "once")).IsReplied);
        var frames = RecordingTransport.Sent.ToArray();
        Assert.Contains(frames, frame => Encoding.UTF8.GetString(frame).Contains("captured", StringComparison.Ordinal));

        for (var i = 0; i < 3; i++)
        {
            using var again = await RawPeer.DialAsync(Port);
            foreach (var frame in frames)
            {
                await again.SendAsync(RawPeer.Frame(frame));
            }

            await again.FrameAsync(Patience); // its greeting was answered
        }

        await GoesOnAsync();
        Assert.Equal(1, Tally.Runs("captured"));
        Assert.Equal(incarnations, Incarnations());
    }

    private int Port => _cluster[0].Runtime.Options.Node.Port;

    /// <summary>Checks that both nodes are still members, see each other as reachable, and answer.</summary>
    private async Task GoesOnAsync()
    {
        await _cluster.AgreedAsync();
        foreach (var node in _cluster.Nodes)
        {
            Assert.Empty(Cluster.Get(node.System).State.Unreachable);
            Assert.True((await node.Client.SendAsync("tally", "key", "on"u8.ToArray())).IsReplied);
        }
    }

    private string[] Incarnations() =>
        [.. _cluster[0].State.View.Members.Select(member => $"{member.Name} {member.Node.Uid}").Order(StringComparer.Ordinal)];

    private sealed class Ear : ReceiveActor
    {
        public Ear(TaskCompletionSource told) => ReceiveAny(_ => told.TrySetResult());
    }

    /// <summary>Counts how often each payload was handled.</summary>
    internal sealed class Tally : IServiceHandler
    {
        private static readonly System.Collections.Concurrent.ConcurrentDictionary<string, int> Seen = new();

        public static int Runs(string payload) => Seen.GetValueOrDefault(payload);

        public ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
        {
            Seen.AddOrUpdate(Encoding.UTF8.GetString(request.Payload.Span), 1, (_, runs) => runs + 1);
            return ValueTask.FromResult(Reply.Empty);
        }
    }

    /// <summary>Started once for all of these tests: damage to the nodes would also fail the next test.</summary>
    public sealed class TwoNodes : IAsyncLifetime
    {
        internal TestCluster Cluster { get; private set; } = null!;

        public async Task InitializeAsync() => Cluster = await TestCluster.StartAsync(
            2,
            mesh => mesh.AddService<Tally>("tally"),
            "akka.remote { dot-netty.tcp.connection-timeout = 4s, transport-failure-detector { heartbeat-interval = 1s, acceptable-heartbeat-pause = 3s } }");

        public async Task DisposeAsync() => await Cluster.DisposeAsync();
    }
}
