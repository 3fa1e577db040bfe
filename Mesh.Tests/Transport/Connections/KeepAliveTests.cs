using System.Net;
using System.Net.Sockets;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>
/// The socket options that are set. Scenario 30e, which needs a network to break, shows that the system applies them.
/// </summary>
public sealed class KeepAliveTests
{
    [Fact]
    public async Task AVanishedPeerIsNoticedInHalfAMinuteByTheSideThatDialsToo()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        using var socket = await SocketDialler.ConnectAsync("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port, default);

        Assert.NotEqual(0, (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive)!);
        var idle = (int)socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime)!;
        var between = (int)socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval)!;
        var times = (int)socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount)!;
        Assert.Equal(30, idle + (between * times));
        Assert.Equal(TimeSpan.FromSeconds(30), KeepAlive.Timeout);
    }
}
