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
    private const int MaxTimeout = 44;

    private const int MaxTimeoutMilliseconds = 1_000; // the lowest value that Linux accepts

    /// <summary>Enables it for what this side sends. Has no effect where the system's congestion control is BBR.</summary>
    public static void UseLinearTimeouts(Socket socket) => Set(socket, ThinLinearTimeouts, BitConverter.GetBytes(1));

    /// <summary>
    /// Enables it regardless of the system's congestion control, by switching to Reno: with BBR, Linux never classifies a connection as
    /// thin. Every kernel has Reno, and it needs no privileges. It is slower on long, lossy paths, which matters only for heavy traffic.
    /// </summary>
    public static void UseLinearTimeoutsWithReno(Socket socket)
    {
        Set(socket, Congestion, "reno"u8);
        UseLinearTimeouts(socket);
    }

    /// <summary>Enables keep-alive, and limits the interval to one second. The limit needs Linux 6.15.</summary>
    /// <remarks>
    /// Lost acknowledgments inflate the measured round trip, and with it even a constant interval. Linux counts retransmissions before it
    /// gives up on a connection, so a short interval needs the time limit of <see cref="KeepAlive"/>.
    /// </remarks>
    public static void LimitTimeouts(Socket socket)
    {
        KeepAlive.Begin(socket);
        Set(socket, MaxTimeout, BitConverter.GetBytes(MaxTimeoutMilliseconds));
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
            // an older kernel, or a sandbox that has only the common options
        }
    }
}
