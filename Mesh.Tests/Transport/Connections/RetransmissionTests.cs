using System.Net;
using System.Net.Sockets;
using System.Text;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>The socket option that is set. Scenario 8b, which needs a network to break, shows what it does.</summary>
public sealed class RetransmissionTests
{
    private const int Tcp = 6;
    private const int Congestion = 13;
    private const int ThinLinearTimeouts = 16;
    private const int UserTimeout = 18;
    private const int MaxTimeout = 44;

    [Fact]
    public async Task BothEndsOfALinkRepeatLostPacketsAtEvenIntervals()
    {
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var port = ((IPEndPoint)listener.LocalEndPoint!).Port;
        var (dialled, accepted) = (await SocketDialler.ConnectAsync("127.0.0.1", port, default), await listener.AcceptAsync());

        await using var near = new SocketConnection(dialled, TimeProvider.System);
        await using var far = new SocketConnection(accepted, TimeProvider.System);

        Assert.All([dialled, accepted], socket => Assert.Equal(OperatingSystem.IsLinux(), HasLinearTimeouts(socket)));
    }

    [Fact]
    public void Socket_OnLinux_UsesLinearTimeoutsAndReno()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);

        Retransmission.UseLinearTimeoutsWithReno(socket);

        Assert.Equal(OperatingSystem.IsLinux(), HasLinearTimeouts(socket));
        if (OperatingSystem.IsLinux())
        {
            Span<byte> name = stackalloc byte[16];
            socket.GetRawSocketOption(Tcp, Congestion, name);
            Assert.Equal("reno", Encoding.ASCII.GetString(name).TrimEnd('\0'));
        }
    }

    [Fact]
    public void LimitTimeouts_KernelHasTheOption_WaitsOneSecondAtMostAndGivesUpAfterThirty()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);

        Retransmission.LimitTimeouts(socket);

        Assert.NotEqual(0, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        if (File.Exists("/proc/sys/net/ipv4/tcp_rto_max_ms"))
        {
            Assert.Equal((1_000, 30_000), (GetOption(socket, MaxTimeout), GetOption(socket, UserTimeout)));
        }
    }

    private static int GetOption(Socket socket, int option)
    {
        Span<byte> value = stackalloc byte[sizeof(int)];
        socket.GetRawSocketOption(Tcp, option, value);
        return BitConverter.ToInt32(value);
    }

    private static bool HasLinearTimeouts(Socket socket) => OperatingSystem.IsLinux() && GetOption(socket, ThinLinearTimeouts) != 0;
}
