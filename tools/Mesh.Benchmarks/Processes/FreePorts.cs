using System.Net;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Processes;

/// <summary>Finds loopback ports on which nothing listens. Thread-safe.</summary>
/// <remarks>
/// Takes them in turn from below the range of outgoing connections, so that a cluster never meets remains of the last one.
/// </remarks>
internal static class FreePorts
{
    private const int First = 12_000;
    private const int Count = 18_000;

    private static int _next = Environment.ProcessId * 89 % Count;

    /// <summary>Returns the first of several neighbouring ports.</summary>
    /// <param name="count">How many; 1 to 100.</param>
    internal static int Next(int count)
    {
        while (true)
        {
            var first = First + ((Interlocked.Add(ref _next, count) & int.MaxValue) % (Count - count));
            if (Enumerable.Range(first, count).All(IsFree))
            {
                return first;
            }
        }
    }

    private static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Loopback, port) { ExclusiveAddressUse = true };
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false; // in use
        }
    }
}
