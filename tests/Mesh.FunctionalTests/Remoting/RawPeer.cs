using System.Buffers.Binary;
using System.Net.Sockets;

namespace Mesh.FunctionalTests.Remoting;

/// <summary>A socket to the port of a control plane, which sends whatever a test wants.</summary>
internal sealed class RawPeer : IDisposable
{
    private readonly NetworkStream _stream; // also after the other side has closed the connection

    private RawPeer(Socket socket) => _stream = new NetworkStream(socket, ownsSocket: true);

    public static async Task<RawPeer> DialAsync(int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync("127.0.0.1", port);
        return new(socket);
    }

    /// <summary>Puts the length before the bytes.</summary>
    public static byte[] Frame(ReadOnlySpan<byte> payload)
    {
        var frame = new byte[4 + payload.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, payload.Length);
        payload.CopyTo(frame.AsSpan(4));
        return frame;
    }

    /// <summary>Sends bytes. It is no failure of the test if the other side has closed the connection.</summary>
    /// <returns>Whether the bytes were sent.</returns>
    public async Task<bool> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            await _stream.WriteAsync(bytes);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Reads one frame of the other side.</summary>
    public async Task<byte[]> FrameAsync(TimeSpan patience)
    {
        var header = new byte[4];
        await _stream.ReadExactlyAsync(header).AsTask().WaitAsync(patience);
        var payload = new byte[BinaryPrimitives.ReadInt32LittleEndian(header)];
        await _stream.ReadExactlyAsync(payload).AsTask().WaitAsync(patience);
        return payload;
    }

    /// <summary>Waits until the other side closes the connection.</summary>
    public async Task WaitForCloseAsync(TimeSpan patience)
    {
        try
        {
            while (await _stream.ReadAsync(new byte[100]).AsTask().WaitAsync(patience) > 0)
            {
            }
        }
        catch (IOException)
        {
            // closed with unread bytes, which is a reset
        }
    }

    public void Dispose() => _stream.Dispose();
}
