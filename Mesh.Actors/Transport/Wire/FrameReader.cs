using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>Splits a connection's bytes into frames and entries, and passes on each entry. Not thread-safe.</summary>
/// <remarks>
/// The transport delivers many short segments: entries within one are parsed in place, and only those that straddle segments are
/// copied.
/// </remarks>
/// <param name="input">The connection.</param>
/// <param name="sink">Receives the entries.</param>
/// <param name="traffic">Counts what is read; null to count nothing.</param>
internal sealed class FrameReader(PipeReader input, IEntrySink sink, WireTraffic? traffic = null)
{
    private byte[] _straddling = new byte[1024];
    private WireCount _count; // of the current read
    private int _frameLeft; // bytes of the current frame's body that are not parsed yet

    /// <summary>Reads once, like <see cref="ReadAsync"/>, while a batch from the previous read runs.</summary>
    public ReadAwaitable ReadWhileRunning(ReadBatch? batch)
    {
        var read = ReadAsync(CancellationToken.None);
        if (!read.IsCompleted && batch is not { IsSlow: true })
        {
            return new ReadAwaitable(read, batch);
        }

        batch?.Queue();
        return new ReadAwaitable(read, batch: null);
    }

    /// <summary>Reads once, and passes on all complete entries.</summary>
    /// <returns>False if the peer has closed the connection.</returns>
    /// <exception cref="WireProtocolException">The bytes aren't valid frames.</exception>
    public async ValueTask<bool> ReadAsync(CancellationToken cancellation)
    {
        var result = await input.ReadAsync(cancellation).ConfigureAwait(false);
        var rest = Parse(result.Buffer);
        input.AdvanceTo(rest.Start, rest.End);
        traffic?.Add(_count);
        _count = default;
        return !result.IsCompleted && !result.IsCanceled;
    }

    private ReadOnlySequence<byte> Parse(ReadOnlySequence<byte> rest)
    {
        while (!rest.IsEmpty)
        {
            var parsed = ParseSpan(rest.FirstSpan);
            if (parsed == 0)
            {
                parsed = ParseStraddling(rest);
                if (parsed == 0)
                {
                    break;
                }
            }

            rest = rest.Slice(parsed);
        }

        return rest;
    }

    private int ParseSpan(ReadOnlySpan<byte> span)
    {
        var parsed = 0;
        while (LengthOfNext(span[parsed..]) is var length && length > 0 && parsed + length <= span.Length)
        {
            Take(span.Slice(parsed, length));
            parsed += length;
        }

        return parsed;
    }

    private int ParseStraddling(in ReadOnlySequence<byte> rest)
    {
        Span<byte> start = stackalloc byte[Wire.FrameHeader];
        start = start[..(int)Math.Min(start.Length, rest.Length)];
        rest.Slice(0, start.Length).CopyTo(start);
        var length = LengthOfNext(start);
        if (length == 0 || length > rest.Length)
        {
            return 0;
        }

        if (length > _straddling.Length)
        {
            _straddling = new byte[length * 2];
        }

        rest.Slice(0, length).CopyTo(_straddling);
        Take(_straddling.AsSpan(0, length));
        return length;
    }

    /// <summary>Length of the next header or entry; 0 if there are too few bytes to determine it.</summary>
    private int LengthOfNext(ReadOnlySpan<byte> span)
    {
        if (_frameLeft == 0)
        {
            return span.Length >= Wire.FrameHeader ? Wire.FrameHeader : 0;
        }

        if (span.Length < Wire.EntryHeader)
        {
            return 0;
        }

        var length = Wire.EntryHeader + BinaryPrimitives.ReadUInt16LittleEndian(span);
        return length > Wire.EntryHeader && length <= _frameLeft
            ? length
            : throw new WireProtocolException(
                $"a protocol entry has {length} bytes, but {_frameLeft} bytes remain in its frame");
    }

    private void Take(ReadOnlySpan<byte> bytes)
    {
        _count.Bytes += bytes.Length;
        if (_frameLeft > 0)
        {
            _frameLeft -= bytes.Length;
            var kind = (EntryKind)bytes[Wire.EntryHeader];
            _count.Add(kind);
            sink.OnEntry(kind, new EntryReader(bytes[(Wire.EntryHeader + 1)..]));
            return;
        }

        var body = BinaryPrimitives.ReadUInt32LittleEndian(bytes);
        if (body is 0 or > Wire.MaxFrameBody)
        {
            throw new WireProtocolException($"the frame length is {body} bytes; it must be 1 to {Wire.MaxFrameBody}");
        }

        var sentAt = BinaryPrimitives.ReadInt64LittleEndian(bytes[sizeof(uint)..]);
        if (sentAt is < 0 or > EntryReader.MaxMicroseconds)
        {
            throw new WireProtocolException(
                $"the frame timestamp is {sentAt} microseconds; it must be 0 to {EntryReader.MaxMicroseconds}");
        }

        _frameLeft = (int)body;
        _count.Frames++;
        sink.OnFrame(sentAt);
    }
}
