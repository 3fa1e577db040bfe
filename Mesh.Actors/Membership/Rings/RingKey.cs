using System.Text;

namespace Mesh.Membership;

/// <summary>Returns the position of a key without allocating, and rejects keys of invalid length.</summary>
internal static class RingKey
{
    // Clearing a kilobyte of stack takes longer than hashing a typical key, so short keys get a small buffer.
    private const int ShortKeyChars = 42;

    // A UTF-16 unit takes at most this many bytes in UTF-8; a surrogate pair takes four.
    private const int MaxBytesPerChar = 3;

    /// <summary>Returns the position of a key. A lone surrogate counts as U+FFFD, as .NET encodes it.</summary>
    public static ulong PositionOf(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        return key.Length <= ShortKeyChars
            ? PositionOf(key, stackalloc byte[MaxBytesPerChar * ShortKeyChars])
            : PositionOf(key, stackalloc byte[RequestKey.MaxBytes]);
    }

    /// <summary>Returns the position of a key in UTF-8.</summary>
    public static ulong PositionOf(ReadOnlySpan<byte> key) =>
        key.Length is >= 1 and <= RequestKey.MaxBytes
            ? RingHash.PositionOf(key)
            : throw new ArgumentException(Fault(key.Length), nameof(key));

    private static ulong PositionOf(string key, Span<byte> buffer) =>
        Encoding.UTF8.TryGetBytes(key, buffer, out var written) && written > 0
            ? RingHash.PositionOf(buffer[..written])
            : throw new ArgumentException(Fault(Encoding.UTF8.GetByteCount(key)), nameof(key));

    private static string Fault(int bytes) =>
        $"The key has {bytes} bytes of UTF-8; it must have 1 to {RequestKey.MaxBytes}.";
}
