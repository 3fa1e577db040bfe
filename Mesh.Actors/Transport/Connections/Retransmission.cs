using System.Buffers.Binary;
using System.Net.Sockets;

namespace Mesh.Transport;

/// <summary>
/// Makes Linux retransmit a connection's lost packets at constant intervals. By default it doubles the interval each time: with 20 % packet
/// loss, heartbeats are soon delayed by 5 s and more, and live members are reported as unreachable.
/// </summary>
/// <remarks>
/// Linux does so up to six times in a row, while fewer than four packets are in flight: see tcp-thin in its documentation. That covers
/// heartbeats, gossip and single requests, which add little load to a congested network. Other systems have no such option.
/// </remarks>
internal static class Retransmission
{
    // Linux constants, see linux/tcp.h.
    private const int TcpLevel = 6;
    private const int Congestion = 13;
    private const int ThinLinearTimeouts = 16;

    /// <summary>Enables it for what this side sends. Has no effect where the system's congestion control is BBR.</summary>
    public static void UseLinearTimeouts(Socket socket)
    {
        Span<byte> on = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(on, 1);
        Set(socket, ThinLinearTimeouts, on);
    }

    /// <summary>
    /// Enables it regardless of the system's congestion control, by switching to Reno: with BBR, Linux never classifies a connection as
    /// thin. Every kernel has Reno, and it needs no privileges. It is slower on long, lossy paths, which matters only for heavy traffic.
    /// </summary>
    public static void UseLinearTimeoutsWithReno(Socket socket)
    {
        Set(socket, Congestion, "reno"u8);
        UseLinearTimeouts(socket);
    }

    private static void Set(Socket socket, int option, ReadOnlySpan<byte> value)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        try
        {
            socket.SetRawSocketOption(TcpLevel, option, value);
        }
        catch (SocketException)
        {
            // a sandbox that has only the common options
        }
    }
}
