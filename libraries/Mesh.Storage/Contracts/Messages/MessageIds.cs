using System.Buffers.Binary;

namespace Mesh.Storage;

/// <summary>Stores the time at which a message was sent in its ID, as a version 7 UUID.</summary>
/// <remarks>Metrics depend on that time, and so does the order of a message and a due reminder.</remarks>
internal static class MessageIds
{
    /// <summary>Releases up to 1.5.0 use 128 random bits. If such an ID looks like version 7, its time is almost never this near.</summary>
    private static readonly TimeSpan MaxDistance = TimeSpan.FromDays(365);

    /// <summary>Returns an ID that has a time, and keeps 74 bits of a random ID.</summary>
    public static Guid Create(Guid random, DateTimeOffset now)
    {
        Span<byte> bytes = stackalloc byte[16];
        _ = random.TryWriteBytes(bytes, bigEndian: true, out _);
        var randomBits = BinaryPrimitives.ReadInt64BigEndian(bytes) & 0xFFF;
        BinaryPrimitives.WriteInt64BigEndian(bytes, (now.ToUnixTimeMilliseconds() << 16) | 0x7000 | randomBits);
        bytes[8] = (byte)((bytes[8] & 0x3F) | 0x80);
        return new Guid(bytes, bigEndian: true);
    }

    /// <summary>Returns the age of an ID, or null if the ID has no time. An ID from a clock that is ahead has the age zero.</summary>
    public static TimeSpan? GetAge(Guid? id, DateTimeOffset now) =>
        GetUnixMilliseconds(id, now) is { } sentAt ? TimeSpan.FromMilliseconds(Math.Max(0, now.ToUnixTimeMilliseconds() - sentAt)) : null;

    /// <summary>Returns the time of an ID, or null if the ID has no time.</summary>
    public static long? GetUnixMilliseconds(Guid? id, DateTimeOffset now)
    {
        if (id is not { Version: 7, Variant: >= 0x8 and <= 0xB } timed)
        {
            return null;
        }

        var sentAt = (long)(BinaryPrimitives.ReadUInt64BigEndian(timed.ToByteArray(bigEndian: true)) >> 16);
        return Math.Abs(now.ToUnixTimeMilliseconds() - sentAt) <= MaxDistance.TotalMilliseconds ? sentAt : null;
    }
}
