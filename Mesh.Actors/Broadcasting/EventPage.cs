using System.Buffers.Binary;
using Mesh.TypedServices;

namespace Mesh.Broadcasting;

/// <summary>
/// What a topic's key answers to a node that listens: two numbers of 8 bytes, and for each event its number, its length in 4 bytes and its
/// JSON; all little-endian.
/// </summary>
/// <param name="Since">See <see cref="MailDelivery.TopicState.Since"/>.</param>
/// <param name="From">The number that the events come after: the one that was asked for, unless numbers have begun again, or the
/// key's node does not have the events after that one.</param>
/// <param name="Events">By number; maybe none, and maybe with gaps.</param>
internal sealed record EventPage(long Since, long From, LiveEvent[] Events)
{
    private const int Head = 2 * sizeof(long);
    private const int EventHead = sizeof(long) + sizeof(int);

    /// <summary>The number after which the next page begins.</summary>
    public long Last => Events.Length > 0 ? Events[^1].Number : From;

    /// <summary>Reads a page; null if the bytes are none.</summary>
    public static EventPage? Read(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < Head)
        {
            return null;
        }

        var events = new List<LiveEvent>();
        for (var rest = bytes[Head..]; !rest.IsEmpty; rest = rest[(EventHead + events[^1].Value.Length)..])
        {
            var length = rest.Length < EventHead ? -1 : BinaryPrimitives.ReadInt32LittleEndian(rest.Span[sizeof(long)..]);
            if (length < 0 || length > rest.Length - EventHead)
            {
                return null;
            }

            events.Add(new(BinaryPrimitives.ReadInt64LittleEndian(rest.Span), rest.Slice(EventHead, length)));
        }

        var head = bytes.Span;
        return new(BinaryPrimitives.ReadInt64LittleEndian(head), BinaryPrimitives.ReadInt64LittleEndian(head[sizeof(long)..]), [.. events]);
    }

    /// <summary>Writes the first event, and as many more as fit.</summary>
    public byte[] ToBytes(int maxBytes)
    {
        var (count, length) = (0, Head);
        while (count < Events.Length && (count == 0 || length + EventHead + Events[count].Value.Length <= maxBytes))
        {
            length += EventHead + Events[count++].Value.Length;
        }

        var bytes = new byte[length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Since);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(long)), From);
        var rest = bytes.AsSpan(Head);
        foreach (var live in Events.AsSpan(0, count))
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest, live.Number);
            BinaryPrimitives.WriteInt32LittleEndian(rest[sizeof(long)..], live.Value.Length);
            live.Value.Span.CopyTo(rest[EventHead..]);
            rest = rest[(EventHead + live.Value.Length)..];
        }

        return bytes;
    }
}
