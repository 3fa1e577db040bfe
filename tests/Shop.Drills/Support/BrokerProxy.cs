using System.Net;
using System.Net.Sockets;

namespace Shop.Drills.Support;

/// <summary>Connects the replicas to the broker, and can lose a consumer's acknowledgment as a failing network does.</summary>
public sealed class BrokerProxy : IDisposable
{
    private readonly TcpListener _listener;
    private readonly BrokerServer _broker;
    private volatile bool _losesAcknowledgments;
    private volatile bool _hasLostAcknowledgment;

    public BrokerProxy(BrokerServer broker)
    {
        _broker = broker;
        _listener = new(IPAddress.Loopback, Port);
        _listener.Start();
        _ = AcceptAsync();
    }

    public int Port { get; } = Ports.Next();

    /// <summary>While this is true, a connection stops forwarding to the broker at its first acknowledgment.</summary>
    public bool LosesAcknowledgments
    {
        get => _losesAcknowledgments;
        set => _losesAcknowledgments = value;
    }

    public bool HasLostAcknowledgment => _hasLostAcknowledgment;

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptTcpClientAsync()); // throws, and so ends the loop, when the listener is disposed
        }
    }

    private async Task ForwardAsync(TcpClient replica)
    {
        using (replica)
        {
            replica.NoDelay = true;
            using var server = new TcpClient { NoDelay = true };
            await server.ConnectAsync(IPAddress.Loopback, _broker.Port);
            var (replicaStream, serverStream) = (replica.GetStream(), server.GetStream());
            await Task.WhenAny(serverStream.CopyToAsync(replicaStream), CopyToBrokerAsync(replicaStream, serverStream));
        }
    }

    private async Task CopyToBrokerAsync(NetworkStream replica, NetworkStream server)
    {
        var buffer = new byte[65536];
        int length;
        while ((length = await replica.ReadAsync(buffer)) > 0)
        {
            if (_losesAcknowledgments && buffer.AsSpan(0, length).IndexOf(_broker.Acknowledgment) >= 0)
            {
                _hasLostAcknowledgment = true;
                await replica.CopyToAsync(Stream.Null);
                return;
            }

            await server.WriteAsync(buffer.AsMemory(0, length));
        }
    }
}
