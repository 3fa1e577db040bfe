using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;

namespace Mesh.Gateway.Http;

/// <summary>Decodes a key that is one segment of a path, as the caller spelled it: percent-encoded UTF-8. Pure, and never throws.</summary>
internal static class KeySegment
{
    /// <summary>Decodes a segment.</summary>
    /// <param name="segment">The segment, without slashes.</param>
    /// <param name="key">1 to 1,024 bytes of UTF-8.</param>
    /// <param name="fault">Otherwise what is wrong with it.</param>
    /// <param name="maxBytes">The longest key, where a route takes only shorter ones.</param>
    internal static bool TryDecode(
        ReadOnlySpan<char> segment,
        [NotNullWhen(true)] out string? key,
        [NotNullWhen(false)] out GatewayFault? fault,
        int maxBytes = RequestKey.MaxBytes)
    {
        key = null;
        Span<byte> bytes = stackalloc byte[RequestKey.MaxBytes];
        var length = Decode(segment, bytes, out var problem);
        fault = problem is null ? FaultOfLength(length, maxBytes) : GatewayFault.Key(problem);
        if (fault is null && !Utf8.IsValid(bytes[..length]))
        {
            fault = GatewayFault.Key("The key is not valid UTF-8 after percent-decoding.");
        }

        if (fault is not null)
        {
            return false;
        }

        key = Encoding.UTF8.GetString(bytes[..length]);
        return true;
    }

    /// <summary>Why a key can't have this many bytes of UTF-8; null when it can.</summary>
    internal static GatewayFault? FaultOfLength(int bytes, int maxBytes = RequestKey.MaxBytes) => bytes switch
    {
        0 => GatewayFault.Key($"The key is empty; it must be 1 to {maxBytes} bytes of UTF-8."),
        _ when bytes > maxBytes => GatewayFault.Key($"The key has {bytes} bytes; it must be 1 to {maxBytes} bytes of UTF-8."),
        _ => null,
    };

    // Counts beyond the end of the span, so that the fault can contain the length of the key.
    private static int Decode(ReadOnlySpan<char> segment, Span<byte> bytes, out string? problem)
    {
        problem = null;
        var length = 0;
        for (var at = 0; at < segment.Length; at++)
        {
            int value = segment[at];
            if (value == '%' && (value = HexPairAt(segment, at + 1)) >= 0)
            {
                at += 2;
            }
            else if (value is < 0x21 or > 0x7E)
            {
                problem = value < 0
                    ? $"The key has a '%' at character {at + 1} that is not followed by two hexadecimal digits. Encode '%' as %25."
                    : $"The key has U+{value:X4} at character {at + 1} of its path segment. Percent-encode that character.";
                return 0;
            }

            if (length < bytes.Length)
            {
                bytes[length] = (byte)value;
            }

            length++;
        }

        return length;
    }

    private static int HexPairAt(ReadOnlySpan<char> segment, int at) =>
        at + 1 < segment.Length && char.IsAsciiHexDigit(segment[at]) && char.IsAsciiHexDigit(segment[at + 1])
            ? (HexDigit(segment[at]) << 4) | HexDigit(segment[at + 1])
            : -1;

    private static int HexDigit(char digit) => char.IsAsciiDigit(digit) ? digit - '0' : (digit | 0x20) - 'a' + 10;
}
