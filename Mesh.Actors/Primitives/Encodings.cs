using System.Text;

namespace Mesh.Primitives;

/// <summary>Decodes text files in any encoding that a byte order mark names.</summary>
internal static class Encodings
{
    /// <summary>Returns a text as UTF-8 without a byte order mark, whatever encoding its mark names.</summary>
    internal static ReadOnlyMemory<byte> ToUtf8(ReadOnlyMemory<byte> text) => text.Span switch
    {
        [0xEF, 0xBB, 0xBF, ..] => text[3..],
        [0xFF, 0xFE, ..] => Convert(Encoding.Unicode, text[2..]),
        [0xFE, 0xFF, ..] => Convert(Encoding.BigEndianUnicode, text[2..]),
        _ => text,
    };

    private static byte[] Convert(Encoding from, ReadOnlyMemory<byte> text) => Encoding.Convert(from, Encoding.UTF8, text.ToArray());
}
