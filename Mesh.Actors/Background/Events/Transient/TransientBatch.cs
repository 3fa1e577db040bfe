using System.Buffers.Binary;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>The events that one node sends to one key of a transient topic in one request.</summary>
/// <remarks>
/// The payload is the method's name, the three numbers in 8 bytes each, a byte for <paramref name="IsLast"/>, and for each event its length
/// in 4 bytes and its JSON. All numbers are little-endian.
/// </remarks>
/// <param name="Publisher">Identifies one run of the sending node.</param>
/// <param name="Sequence">Increases with each batch of the publisher, for any key.</param>
/// <param name="Previous">The sequence number of the publisher's previous batch for this key; 0 if this batch starts a series.</param>
/// <param name="IsLast">Whether the publisher has nothing more to send for now.</param>
/// <param name="Events">The events as JSON. An empty entry stands for events that were not sent.</param>
internal sealed record TransientBatch(long Publisher, long Sequence, long Previous, bool IsLast, IReadOnlyList<ReadOnlyMemory<byte>> Events)
{
    private const int HeaderBytes = (3 * sizeof(long)) + 1;

    private static readonly byte[] Method = TypedCall.ToPayload(TopicMessage.Publish, default);

    /// <summary>The size of a batch without events.</summary>
    public static int EmptyBytes => Method.Length + HeaderBytes;

    /// <summary>Returns null if the payload is not a batch. The events refer to the payload's memory.</summary>
    public static TransientBatch? Read(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length < EmptyBytes || !payload.Span.StartsWith(Method))
        {
            return null;
        }

        var events = new List<ReadOnlyMemory<byte>>();
        for (var rest = payload[EmptyBytes..]; !rest.IsEmpty; rest = rest[(sizeof(int) + events[^1].Length)..])
        {
            if (!BinaryPrimitives.TryReadInt32LittleEndian(rest.Span, out var length) || length < 0 || length > rest.Length - sizeof(int))
            {
                return null;
            }

            events.Add(rest.Slice(sizeof(int), length));
        }

        var header = payload.Span[Method.Length..];
        return new(
            BinaryPrimitives.ReadInt64LittleEndian(header),
            BinaryPrimitives.ReadInt64LittleEndian(header[sizeof(long)..]),
            BinaryPrimitives.ReadInt64LittleEndian(header[(2 * sizeof(long))..]),
            header[HeaderBytes - 1] != 0,
            events);
    }

    public byte[] ToPayload()
    {
        var payload = new byte[EmptyBytes + Events.Sum(json => sizeof(int) + json.Length)];
        Method.CopyTo(payload, 0);
        var header = payload.AsSpan(Method.Length);
        BinaryPrimitives.WriteInt64LittleEndian(header, Publisher);
        BinaryPrimitives.WriteInt64LittleEndian(header[sizeof(long)..], Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(header[(2 * sizeof(long))..], Previous);
        header[HeaderBytes - 1] = IsLast ? (byte)1 : (byte)0;
        var rest = header[HeaderBytes..];
        foreach (var json in Events)
        {
            BinaryPrimitives.WriteInt32LittleEndian(rest, json.Length);
            json.Span.CopyTo(rest[sizeof(int)..]);
            rest = rest[(sizeof(int) + json.Length)..];
        }

        return payload;
    }
}
