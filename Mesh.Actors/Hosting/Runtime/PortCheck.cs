using System.Collections.Immutable;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Mesh.Hosting;

/// <summary>Checks for occupied ports before anything starts, so that all of them are reported at once and in Mesh's words.</summary>
internal static class PortCheck
{
    /// <summary>
    /// How long a node waits for a port that a connection has: longer than the minute for which Linux keeps the port of a closed one. Its
    /// supervisor then starts it again.
    /// </summary>
    internal static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(75);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Reports each address that is not this machine's, and each port that is in use.</summary>
    internal static ImmutableArray<PortFault> Find(IEnumerable<ListeningPort> ports)
    {
        // All sockets stay open until the last one is checked, which also reveals two nodes with the same port.
        var open = new List<Socket>();
        try
        {
            return [.. ports.Select(port => FaultOf(port, open)).OfType<PortFault>()];
        }
        finally
        {
            open.ForEach(Close);
        }
    }

    /// <summary>Waits while connections have the ports, and says so once. Returns the faults that are left.</summary>
    /// <param name="find">Looks at the ports.</param>
    /// <param name="clock">Measures the wait.</param>
    /// <param name="say">Gets one text for each port.</param>
    internal static async Task<ImmutableArray<PortFault>> WaitAsync(
        Func<ImmutableArray<PortFault>> find, TimeProvider clock, Action<string> say)
    {
        var began = clock.GetTimestamp();
        var reported = new HashSet<string>();
        while (true)
        {
            var faults = find();
            if (!MayPass(faults) || clock.GetElapsedTime(began) >= MaxWait)
            {
                return faults;
            }

            foreach (var fault in faults.Where(fault => reported.Add(fault.Port)))
            {
                say($"{fault.Text} Waiting for up to {MaxWait.TotalSeconds} s.");
            }

            await Task.Delay(Interval, clock).ConfigureAwait(false);
        }
    }

    /// <summary>Whether there are faults, and time alone may end them all.</summary>
    internal static bool MayPass(ImmutableArray<PortFault> faults) => !faults.IsEmpty && faults.All(fault => fault.MayPass);

    /// <summary>
    /// Stops listening, and closes the socket. Closing alone is not enough: a child process that the application starts at the same moment
    /// has a copy of the socket until its program is loaded, and that copy would keep the node from binding the port.
    /// </summary>
    private static void Close(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The socket does not listen, or this system shuts down only connected sockets.
        }

        socket.Dispose();
    }

    private static PortFault? FaultOf(ListeningPort port, List<Socket> open)
    {
        var endpoint = port.EndPoint;
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        open.Add(socket);
        try
        {
            if (endpoint.Address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true; // as servers do
            }

            socket.Bind(endpoint);
            socket.Listen();
            return null;
        }
        catch (SocketException fault)
        {
            return fault.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse when IsListening(endpoint) => new(
                    port.PortKey,
                    $"{port.PortKey} is {port.Port}; it must be a free port, but the port is already in use on {port.Host}. "
                    + "Stop the process that listens there, or choose another port."),
                SocketError.AddressAlreadyInUse => new(
                    port.PortKey,
                    $"{port.PortKey} is {port.Port}; it must be a free port, but an outgoing connection of this machine is using the port. "
                    + "Operating systems assign ports from 32768 upward to outgoing connections. "
                    + "Choose a lower port, or reserve this port (Linux: net.ipv4.ip_local_reserved_ports).",
                    MayPass: true),
                SocketError.AccessDenied =>
                    new(port.PortKey, $"{port.PortKey} is {port.Port}; it must be a port that this user has permission to listen on."),
                _ => new(port.HostKey, $"{port.HostKey} is {port.Host}; it must be an address of this machine ({fault.Message})."),
            };
        }
    }

    private static bool IsListening(IPEndPoint wanted)
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
                .Any(one => one.Port == wanted.Port && (IsAny(one.Address) || IsAny(wanted.Address) || one.Address.Equals(wanted.Address)));
        }
        catch (Exception fault)
            when (fault is NetworkInformationException or PlatformNotSupportedException or IOException or UnauthorizedAccessException)
        {
            return true; // as it is nearly always
        }
    }

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
}

/// <summary>Why a port can't be used.</summary>
/// <param name="Port">The configuration key at fault.</param>
/// <param name="Text">The value found, and the value wanted.</param>
/// <param name="MayPass">Whether the port may become free by itself: a connection has it.</param>
internal sealed record PortFault(string Port, string Text, bool MayPass = false);
