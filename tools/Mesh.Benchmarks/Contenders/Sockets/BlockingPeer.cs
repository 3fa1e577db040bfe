using System.Buffers;
using System.Net.Sockets;

namespace Mesh.Benchmarks.Contenders.Sockets;

/// <summary>
/// The caller's side of a connection. Its thread resumes the callers whose replies it has read, and then sends what they have asked next,
/// on any connection.
/// </summary>
internal sealed class BlockingPeer : IPeerConnection
{
    [ThreadStatic]
    private static List<BlockingPeer>? _postponed; // null on all threads but those that read

    private readonly Lock _gate = new();
    private readonly Socket _socket;
    private readonly Slots _slots;
    private readonly ArrayBufferWriter<byte> _requests = new(Wire.BufferBytes);

    internal BlockingPeer(Socket socket, Slots slots)
    {
        _socket = socket;
        _slots = slots;
        BlockingReader.Start(socket, Take);
    }

    /// <inheritdoc/>
    public void Send(int id, string key, byte[] payload)
    {
        lock (_gate)
        {
            Frame.Write(_requests, id, key, payload);
        }

        if (_postponed is not { } postponed)
        {
            Flush();
        }
        else if (!postponed.Contains(this))
        {
            postponed.Add(this);
        }
    }

    public void Dispose() => _socket.Dispose();

    private int Take(ReadOnlySequence<byte> bytes)
    {
        var postponed = _postponed ??= [];
        var rest = bytes;
        while (Frame.TryRead(ref rest, out var id, out var payload))
        {
            _slots[id].EndHere((int)payload.Length);
        }

        postponed.ForEach(peer => peer.Flush());
        postponed.Clear();
        return (int)(bytes.Length - rest.Length);
    }

    private void Flush()
    {
        lock (_gate)
        {
            if (_requests.WrittenCount > 0)
            {
                _socket.Send(_requests.WrittenSpan);
                _requests.ResetWrittenCount();
            }
        }
    }
}
