using System.Text;

namespace Mesh.Gateway.Http;

/// <summary>JSON as editors and shells save it, Windows' among them: with a byte order mark, or in UTF-16. Pure.</summary>
internal static class JsonText
{
    private static readonly UnicodeEncoding LittleEndian = new(bigEndian: false, byteOrderMark: false, throwOnInvalidBytes: true);
    private static readonly UnicodeEncoding BigEndian = new(bigEndian: true, byteOrderMark: false, throwOnInvalidBytes: true);

    /// <summary>Returns the text in UTF-8 without a mark; as it is if it has none, or is no text.</summary>
    internal static ReadOnlyMemory<byte> Read(ReadOnlyMemory<byte> body) => body.Span switch
    {
        [0xEF, 0xBB, 0xBF, ..] => body[3..],
        [0xFF, 0xFE, ..] => Decode(body, LittleEndian),
        [0xFE, 0xFF, ..] => Decode(body, BigEndian),
        _ => body,
    };

    private static ReadOnlyMemory<byte> Decode(ReadOnlyMemory<byte> body, UnicodeEncoding encoding)
    {
        try
        {
            return Encoding.UTF8.GetBytes(encoding.GetString(body.Span[2..]));
        }
        catch (DecoderFallbackException)
        {
            return body; // the JSON reader reports the error
        }
    }
}
