using System.Net.Sockets;

namespace Mesh.Transport;

/// <summary>Blocks a thread until a socket can be used, or is closed.</summary>
internal static class SocketWait
{
    /// <summary>
    /// In microseconds. On Windows a thread that waits does not notice when this side closes the socket, so it has to poll.
    /// </summary>
    private static readonly int PollInterval = OperatingSystem.IsWindows() ? 200_000 : -1;

    /// <exception cref="SocketException">The socket is closed.</exception>
    /// <exception cref="ObjectDisposedException">The same.</exception>
    public static void Until(Socket socket, SelectMode isReady)
    {
        while (!socket.Poll(PollInterval, isReady) && socket.Connected)
        {
        }
    }
}
