using System.Net;
using System.Net.Sockets;

namespace Mesh.Primitives;

/// <summary>Keeps connections to this machine fast on Windows.</summary>
/// <remarks>
/// Windows retries a refused connection for about 2 s, and resolves <c>localhost</c> to <c>::1</c> first. A connection to a server that
/// listens only on 127.0.0.1 would therefore time out before that address is tried.
/// </remarks>
internal static class LoopbackConnections
{
    private const int SetInitialRetransmission = unchecked((int)0x98000011); // SIO_TCP_INITIAL_RTO

    /// <summary>Whether a host name or an address always means this machine.</summary>
    public static bool IsLoopbackHost(string host) =>
        HostName.AreSame(host, "localhost") || (IPAddress.TryParse(host, out var address) && Loopback.Has(address));

    /// <summary>Moves IPv4 loopback addresses to the front, because a node named <c>localhost</c> listens on 127.0.0.1.</summary>
    public static IEnumerable<IPAddress> PreferIPv4(IPAddress[] addresses) =>
        addresses.All(Loopback.Has) ? addresses.OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork) : addresses;

    /// <summary>Makes a refused connection to this machine fail at once, as on other systems. Call it before connecting.</summary>
    public static void DisableRetries(Socket socket, string host)
    {
        if (!OperatingSystem.IsWindows() || !IsLoopbackHost(host))
        {
            return;
        }

        try
        {
            // TCP_INITIAL_RTO_PARAMETERS: an unspecified round-trip time (0xFFFF), no SYN retransmissions (0xFE), and padding.
            socket.IOControl(SetInitialRetransmission, [0xFF, 0xFF, 0xFE, 0], optionOutValue: null);
        }
        catch (SocketException)
        {
            // This version of Windows does not have the option, so a refusal stays slow.
        }
    }
}
