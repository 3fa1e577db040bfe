using System.Net;
using System.Net.Sockets;

namespace Shop.Drills.Support;

public static class Ports
{
    // Below the ephemeral range, so that no outgoing connection takes the port of a process that is being restarted.
    private static int _last = 21000;

    public static int Next()
    {
        while (true)
        {
            var port = Interlocked.Increment(ref _last);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                return port;
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
            }
        }
    }
}
