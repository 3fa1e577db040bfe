using System.Buffers.Binary;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>
/// The reply of a topic key to a listening node. The format is two numbers of 8 bytes, and for each event its number, its length in 4 bytes
/// and its JSON. All numbers are little-endian. One more byte at the end stands for <see cref="MayReuseNumbers"/>.
/// </summary>
/// <param name="Since">See <see cref="TopicState.Since"/>.</param>
/// <param name="From">
/// The number that precedes the events. It is the requested number, unless the numbering has restarted, or the key's node does not have the
/// events after the requested number.
/// </param>
/// <param name="Events">The events in the order of their numbers. The array can be empty, and can have gaps.</param>
internal sealed record EventPage(long Since, long From, LiveEvent[] Events)
{
    private const int HeaderBytes = 2 * sizeof(long);
    private const int EventHeaderBytes = sizeof(long) + sizeof(int);
    private const byte ReuseMark = 0xFF;

    /// <summary>The number after which the next page begins.</summary>
    public long Last => Events.Length > 0 ? Events[^1].Number : From;

    /// <summary>The number that precedes the first event, or the next page if there are no events.</summary>
    public long Start => Events.Length > 0 ? Events[0].Number - 1 : From;

    /// <summary>Whether the key can lose its state, so that a number alone does not identify an event.</summary>
    public bool MayReuseNumbers { get; init; }

    /// <summary>Reads a page; null if the bytes are not a valid page.</summary>
    public static EventPage? Read(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < HeaderBytes)
        {
            return null;
        }

        var events = new List<LiveEvent>();
        var rest = bytes[HeaderBytes..];
        for (; rest.Length > 1; rest = rest[(EventHeaderBytes + events[^1].Value.Length)..])
        {
            var length = rest.Length < EventHeaderBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(rest.Span[sizeof(long)..]);
            if (length < 0 || length > rest.Length - EventHeaderBytes)
            {
                return null;
            }

            events.Add(new(BinaryPrimitives.ReadInt64LittleEndian(rest.Span), rest.Slice(EventHeaderBytes, length)));
        }

        var header = bytes.Span;
        var (since, from) = (BinaryPrimitives.ReadInt64LittleEndian(header), BinaryPrimitives.ReadInt64LittleEndian(header[sizeof(long)..]));
        return rest.Span is [] or [ReuseMark] ? new(since, from, [.. events]) { MayReuseNumbers = !rest.IsEmpty } : null;
    }

    /// <summary>Writes the first event, and as many more as fit.</summary>
    public byte[] ToBytes(int maxBytes)
    {
        var (count, length) = (0, HeaderBytes + (MayReuseNumbers ? 1 : 0));
        while (count < Events.Length && (count == 0 || length + EventHeaderBytes + Events[count].Value.Length <= maxBytes))
        {
            length += EventHeaderBytes + Events[count++].Value.Length;
        }

        var bytes = new byte[length];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Since);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(sizeof(long)), From);
        var rest = bytes.AsSpan(HeaderBytes);
        foreach (var live in Events.AsSpan(0, count))
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest, live.Number);
            BinaryPrimitives.WriteInt32LittleEndian(rest[sizeof(long)..], live.Value.Length);
            live.Value.Span.CopyTo(rest[EventHeaderBytes..]);
            rest = rest[(EventHeaderBytes + live.Value.Length)..];
        }

        rest.Fill(ReuseMark);
        return bytes;
    }
}
