using System.Diagnostics;
using Akka.Actor;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;
using Mesh.Transport;

namespace Mesh.FunctionalTests.Remoting;

/// <summary>After these tests a node without TLS accepts no new greetings for a while, so they have a cluster of their own.</summary>
public sealed class GreetingFloodTests
{
    /// <summary>
    /// Akka keeps an actor for each address in a greeting. The actor ends with the connection, because nothing is sent over it.
    /// </summary>
    [Fact]
    public async Task AFloodOfAddressesThatAreNobodysIsBounded()
    {
        const int Flood = 3 * HandshakeLimiter.Burst;
        await using var cluster = await TestCluster.StartAsync(2, mesh => mesh.AddService<EchoHandler>("echo"));
        var port = cluster[0].Runtime.Options.Node.Port;
        var watch = Stopwatch.StartNew();
        for (var i = 0; i < Flood; i++)
        {
            using var stranger = await RawPeer.DialAsync(port);
            await stranger.SendAsync(RawPeer.Frame(Greeting.Of("odd", $"flood{i}.invalid", 1, (ulong)i)));
            if (i < HandshakeLimiter.Burst / 2)
            {
                await stranger.FrameAsync(Patience);
            }
        }

        await cluster.AgreedAsync();
        var kept = EndpointsOf(cluster[0].System);
        Assert.InRange(kept, 1, HandshakeLimiter.Burst + (HandshakeLimiter.PerSecond * (watch.Elapsed.TotalSeconds + 1)) + 8);
        await using var outside = OutsideSystem.Start();
        Assert.True((await outside.RequestAsync(port, "echo", "a newcomer's")).IsReplied);
    }

    private static int EndpointsOf(ActorSystem system)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        var manager = provider.ResolveActorRef(new RootActorPath(provider.RootPath.Address) / "system" / "endpointManager");
        return ((ActorRefWithCell)manager).Children.Count();
    }
}
