using System.Buffers;
using System.Net;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>Returns each payload, on the thread that has read it. What arrives in one read is answered in one write.</summary>
internal sealed class BlockingEchoServer : IDisposable
{
    private readonly TcpListener _listener;

    internal BlockingEchoServer(int port)
    {
        _listener = new TcpListener(IPAddress.Loopback, port);
        _listener.Start();
        new Thread(Accept) { IsBackground = true, Name = "blocking listener" }.Start();
    }

    public void Dispose() => _listener.Dispose();

    private void Accept()
    {
        try
        {
            while (true)
            {
                Serve(_listener.AcceptSocket());
            }
        }
        catch (Exception ended) when (ended is SocketException or ObjectDisposedException)
        {
            // no more callers
        }
    }

    private static void Serve(Socket socket)
    {
        socket.NoDelay = true;
        var replies = new ArrayBufferWriter<byte>(Wire.BufferBytes);
        BlockingReader.Start(socket, bytes =>
        {
            var rest = bytes;
            while (Frame.TryRead(ref rest, out var id, out var payload))
            {
                Frame.WriteReply(replies, id, payload);
            }

            socket.Send(replies.WrittenSpan);
            replies.ResetWrittenCount();
            return (int)(bytes.Length - rest.Length);
        });
    }
}
