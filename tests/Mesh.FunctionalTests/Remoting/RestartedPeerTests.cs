using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote;
using Mesh.FunctionalTests.Nodes;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Remoting;

/// <summary>A system that vanishes without closing its connections, and restarts at the same address.</summary>
public sealed class RestartedPeerTests : IAsyncLifetime, IDisposable
{
    private readonly TcpListener _front = new(IPAddress.Loopback, 0); // the address at which nodes dial the system
    private readonly List<TcpClient> _dials = [];
    private TestCluster _cluster = null!;
    private IActorRef _echo = null!;

    private int Port => ((IPEndPoint)_front.LocalEndpoint).Port;

    private ActorSystem Node => _cluster[0].System;

    public async Task InitializeAsync()
    {
        _front.Start();
        _cluster = await TestCluster.StartAsync(
            1, mesh => mesh.AddService<EchoHandler>("echo"), "akka.remote.retry-gate-closed-for = 200ms");
        _echo = Node.ActorOf(Props.Create(() => new Echo()));
    }

    public void Dispose()
    {
        _front.Dispose();
        _dials.ForEach(dial => dial.Dispose());
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task ASystemThatIsBackHearsANodeThatDialledItAtThatMoment()
    {
        var known = AssociatedAsync(Node, isInbound: false);
        using (var first = await DialledAsync())
        {
            await first.GetStream().WriteAsync(RawPeer.Frame(Greeting.Of("outside", "127.0.0.1", Port, 1)));
            await known;
        }

        var held = await DialledAsync();
        var cameBack = AssociatedAsync(Node, isInbound: true);
        var port = Ports.Free();
        await using var back = OutsideSystem.Start(
            $"akka.remote.dot-netty.tcp {{ port = {port}, public-hostname = \"127.0.0.1\", public-port = {Port} }}");
        var echo = back.RefTo(_echo, Node);
        echo.Tell("here I am");
        await cameBack;

        var reached = AssociatedAsync(back.System, isInbound: true);
        _ = ForwardAsync(held, port);
        _ = ForwardAllAsync(port);
        await reached;

        await Eventually.Async(() => IsAnsweredAsync(echo), () => "it hears no answer", Patience);
    }

    /// <summary>Waits until a system has dialled another one, or was dialled.</summary>
    private static Task AssociatedAsync(ActorSystem system, bool isInbound)
    {
        var associated = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Ear(associated, isInbound))), typeof(AssociatedEvent));
        return associated.Task.WaitAsync(Patience);
    }

    /// <summary>Sends messages from the node to the system until it dials.</summary>
    private async Task<TcpClient> DialledAsync()
    {
        var dial = _front.AcceptTcpClientAsync();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (await Task.WhenAny(dial, timer.WaitForNextTickAsync().AsTask()) != dial)
        {
            Node.ActorSelection($"akka.tcp://outside@127.0.0.1:{Port}/user/anybody").Tell("hello");
        }

        return await dial;
    }

    private async Task ForwardAllAsync(int port)
    {
        while (true)
        {
            _ = ForwardAsync(await _front.AcceptTcpClientAsync(), port);
        }
    }

    private async Task ForwardAsync(TcpClient dial, int port)
    {
        var system = new TcpClient();
        _dials.AddRange([dial, system]);
        await system.ConnectAsync(IPAddress.Loopback, port);
        await Task.WhenAny(dial.GetStream().CopyToAsync(system.GetStream()), system.GetStream().CopyToAsync(dial.GetStream()));
        dial.Dispose();
        system.Dispose();
    }

    private static async Task<bool> IsAnsweredAsync(IActorRef echo)
    {
        try
        {
            return await echo.Ask<string>("hello", TimeSpan.FromSeconds(1)) == "hello";
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }

    private sealed class Ear : ReceiveActor
    {
        public Ear(TaskCompletionSource associated, bool isInbound) =>
            Receive<AssociatedEvent>(association => association.IsInbound == isInbound, _ => associated.TrySetResult());
    }
}
