using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Mesh.Faults.Networks;

/// <summary>Finds loopback ports on which nothing listens. Thread-safe.</summary>
/// <remarks>
/// Takes them in turn from below the range of outgoing connections. In that range, the system could use a port between the check
/// and the node's start, which would fail a run now and then.
/// </remarks>
internal static class FreePorts
{
    private const int First = 10_000;
    private const int Count = 20_000;

    private static readonly ConcurrentBag<Socket> Reservations = [];

    private static int _next = Environment.ProcessId * 89 % Count;

    internal static int Next()
    {
        while (true)
        {
            var port = First + (Interlocked.Increment(ref _next) % Count);
            try
            {
                // It does not listen: a process that is being started has a copy of each socket for a moment.
                using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                probe.Bind(new IPEndPoint(IPAddress.Loopback, port));
                Reserve(port);
                return port;
            }
            catch (SocketException)
            {
                // in use: try the next one
            }
        }
    }

    /// <summary>
    /// Keeps other processes from choosing a port while its node has not started yet, or is down. Linux has names for sockets that
    /// one process at a time can hold, until it ends.
    /// </summary>
    private static void Reserve(int port)
    {
        if (OperatingSystem.IsLinux())
        {
            var reservation = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            Reservations.Add(reservation);
            reservation.Bind(new UnixDomainSocketEndPoint($"\0mesh-port-{port}"));
        }
    }
}
