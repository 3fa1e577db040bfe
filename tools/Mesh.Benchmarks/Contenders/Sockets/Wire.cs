using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>Reads and writes the bytes of a connection.</summary>
internal static class Wire
{
    internal const int BufferBytes = 64 * 1024;

    /// <summary>Reads until the connection ends.</summary>
    /// <param name="socket">The connection, which nothing else reads.</param>
    /// <param name="take">Handles the bytes that have arrived, and advances the reader past those that it has used.</param>
    internal static async Task ReadAsync(Socket socket, Func<ReadOnlySequence<byte>, PipeReader, ValueTask> take)
    {
        var reader = PipeReader.Create(
            new NetworkStream(socket, ownsSocket: true), new StreamPipeReaderOptions(bufferSize: BufferBytes));
        try
        {
            while (await reader.ReadAsync() is { IsCompleted: false } read)
            {
                await take(read.Buffer, reader);
            }
        }
        catch (Exception gone) when (gone is IOException or SocketException or ObjectDisposedException)
        {
            // one side has closed the connection
        }
    }

    /// <summary>Sends everything in a buffer, and clears it.</summary>
    internal static async ValueTask SendAsync(Socket socket, ArrayBufferWriter<byte> buffer)
    {
        var rest = buffer.WrittenMemory;
        while (!rest.IsEmpty)
        {
            rest = rest[await socket.SendAsync(rest)..];
        }

        buffer.ResetWrittenCount();
    }
}
