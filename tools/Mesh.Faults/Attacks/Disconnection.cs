using System.Net.Sockets;

namespace Mesh.Faults.Attacks;

/// <summary>Waits until the node closes the connection.</summary>
internal static class Disconnection
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(1);

    /// <summary>Reads and discards data until the node closes the connection.</summary>
    internal static async Task WaitAsync(Socket socket, CancellationToken stop)
    {
        var space = new byte[1_024];
        while (await socket.ReceiveAsync(space, stop).ConfigureAwait(false) > 0)
        {
        }
    }

    /// <summary>Reads and discards data until the node closes the connection, for a second at most.</summary>
    internal static async Task WaitAsync(Stream stream, CancellationToken stop)
    {
        using var soon = CancellationTokenSource.CreateLinkedTokenSource(stop);
        soon.CancelAfter(Short);
        var space = new byte[1_024];
        while (await stream.ReadAsync(space, soon.Token).ConfigureAwait(false) > 0)
        {
        }
    }
}
