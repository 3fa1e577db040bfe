using System.Buffers;

namespace Mesh.Transport;

/// <summary>
/// The bytes of a connection that were received and not consumed yet. Holds no memory while there are none. Not thread-safe.
/// </summary>
internal sealed class ReceiveBuffer
{
    private const int MinBytes = 64 * 1_024;

    private byte[] _bytes = [];
    private int _start;
    private int _end;
    private int _examined;

    /// <summary>Whether there are bytes that the consumer has not seen.</summary>
    public bool HasUnseen => _end > _examined;

    public ReadOnlySequence<byte> Unconsumed => new(_bytes, _start, _end - _start);

    /// <summary>Returns free space after the bytes; never a short span, which would cost more calls than it saves in copying.</summary>
    public Span<byte> Space()
    {
        if (_bytes.Length - _end < MinBytes / 4)
        {
            Replace(ArrayPool<byte>.Shared.Rent(Math.Max(MinBytes, 2 * (_end - _start))));
        }

        return _bytes.AsSpan(_end);
    }

    /// <summary>Called when bytes were written to the <see cref="Space"/>.</summary>
    public void Received(int count) => _end += count;

    /// <inheritdoc cref="System.IO.Pipelines.PipeReader.AdvanceTo(SequencePosition, SequencePosition)"/>
    public void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _start = consumed.GetInteger();
        _examined = Math.Max(_start, examined.GetInteger());
        if (_start == _end)
        {
            Free();
        }
    }

    public void Free()
    {
        (_start, _end, _examined) = (0, 0, 0);
        Replace([]);
    }

    private void Replace(byte[] next)
    {
        _bytes.AsSpan(_start, _end - _start).CopyTo(next);
        (_end, _examined, _start) = (_end - _start, _examined - _start, 0);
        if (_bytes.Length > 0)
        {
            ArrayPool<byte>.Shared.Return(_bytes);
        }

        _bytes = next;
    }
}
