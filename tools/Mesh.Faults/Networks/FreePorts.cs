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

    private static int _next = Environment.ProcessId * 89 % Count;

    internal static int Next()
    {
        while (true)
        {
            var port = First + (Interlocked.Increment(ref _next) % Count);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port) { ExclusiveAddressUse = true };
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // in use: try the next one
            }
        }
    }
}
