using System.Buffers.Binary;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Mesh.Transport;

/// <summary>
/// Makes the operating system close a connection whose peer's machine or network is gone: nothing is received then, not even a
/// close, and a side that only listens would keep the connection forever.
/// </summary>
/// <remarks>A frozen process keeps a connection until its receive buffer is full, because its machine still answers for it.</remarks>
internal static class KeepAlive
{
    private const int IdleSeconds = 15;
    private const int IntervalSeconds = 5;
    private const int Probes = 3;

    // Linux constants, see tcp(7). Linux doesn't probe an idle peer while something is unacknowledged, and by default waits 15
    // min for that.
    private const int TcpLevel = 6;
    private const int UserTimeout = 18;

    /// <summary>How long a peer may be gone before its connection is closed.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(IdleSeconds + (Probes * IntervalSeconds));

    /// <summary>Enables keep-alive; does nothing for a connection without a socket.</summary>
    public static void Begin(ConnectionContext connection)
    {
        if (connection.Features.Get<IConnectionSocketFeature>() is { Socket: var socket })
        {
            Begin(socket);
        }
    }

    /// <inheritdoc cref="Begin(ConnectionContext)"/>
    public static void Begin(Socket socket)
    {
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, IntervalSeconds);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
        }
        catch (SocketException) when (!OperatingSystem.IsLinux())
        {
            // Wine and older versions of Windows lack some of these options. The connection works with the system's defaults.
        }

        if (OperatingSystem.IsLinux())
        {
            Span<byte> milliseconds = stackalloc byte[sizeof(int)];
            BinaryPrimitives.WriteInt32LittleEndian(milliseconds, (int)Timeout.TotalMilliseconds);
            socket.SetRawSocketOption(TcpLevel, UserTimeout, milliseconds);
        }
    }
}
