using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>Reassembles the payloads that one connection receives in parts, one after the other. Not thread-safe.</summary>
/// <typeparam name="T">What precedes the payload.</typeparam>
internal sealed class PayloadAssembler<T>
{
    /// <summary>Maximum number of payloads that are announced and incomplete; a sender's outbox holds far fewer.</summary>
    public const int MaxAnnounced = 65_536;

    private readonly Dictionary<ulong, Announced> _announced = [];
    private byte[]? _payload; // of the current id; null if its parts are discarded
    private ulong _current;
    private int _missing; // bytes of it that have not been received yet; 0 between two payloads

    /// <summary>Announces a payload.</summary>
    /// <param name="id">The id that its parts carry.</param>
    /// <param name="head">Returned with the payload.</param>
    /// <param name="payloadBytes">The length of all parts together.</param>
    /// <param name="keep">False to discard the parts.</param>
    /// <exception cref="WireProtocolException">It has no length, the id was announced already, or too many were.</exception>
    public void Begin(ulong id, T head, int payloadBytes, bool keep)
    {
        if (payloadBytes <= 0
            || _announced.Count == MaxAnnounced
            || !_announced.TryAdd(id, new Announced(head, payloadBytes, keep)))
        {
            throw new WireProtocolException($"received an invalid announcement of a payload of {payloadBytes} bytes for ID {id:x}");
        }
    }

    /// <summary>Takes a part; true if it was the last one. The payload is null if it was discarded.</summary>
    /// <exception cref="WireProtocolException">It isn't the expected part.</exception>
    public bool TryFinish(ulong id, ReadOnlySpan<byte> part, out T head, out byte[]? payload)
    {
        if (!_announced.TryGetValue(id, out var announced) || (_missing > 0 && id != _current))
        {
            throw new WireProtocolException($"received an unexpected payload part for ID {id:x}");
        }

        if (_missing == 0)
        {
            (_current, _missing) = (id, announced.Bytes);
            _payload = announced.Keep ? new byte[announced.Bytes] : null;
        }

        if (part.Length == 0 || part.Length > _missing)
        {
            throw new WireProtocolException($"received a payload part of {part.Length} bytes, but {_missing} bytes were outstanding");
        }

        if (_payload is not null)
        {
            part.CopyTo(_payload.AsSpan(announced.Bytes - _missing));
        }

        _missing -= part.Length;
        (head, payload) = (announced.Head, _payload);
        if (_missing > 0)
        {
            return false;
        }

        _payload = null;
        return _announced.Remove(id);
    }

    private readonly record struct Announced(T Head, int Bytes, bool Keep);
}
