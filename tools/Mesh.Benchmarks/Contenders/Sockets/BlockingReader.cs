using System.Buffers;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>A thread that blocks in <c>recv</c>, and works on each read.</summary>
internal static class BlockingReader
{
    /// <param name="socket">The connection, which nothing else reads.</param>
    /// <param name="take">Handles the bytes that have arrived, and returns how many of them it has used.</param>
    internal static void Start(Socket socket, Func<ReadOnlySequence<byte>, int> take) =>
        new Thread(() => Read(socket, take)) { IsBackground = true, Name = "blocking reader" }.Start();

    private static void Read(Socket socket, Func<ReadOnlySequence<byte>, int> take)
    {
        var (buffer, filled) = (new byte[Wire.BufferBytes], 0);
        try
        {
            while (socket.Receive(buffer.AsSpan(filled)) is var count and > 0)
            {
                filled += count;
                var used = take(new ReadOnlySequence<byte>(buffer, 0, filled));
                buffer.AsSpan(used..filled).CopyTo(buffer);
                filled -= used;
            }
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            // one side has closed the connection
        }
    }
}
