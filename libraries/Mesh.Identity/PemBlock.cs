using System.Collections.Immutable;
using System.Text;

namespace Mesh.Identity;

/// <summary>One block of a PEM file (RFC 7468).</summary>
/// <param name="Label">Its kind, such as <c>CERTIFICATE</c>.</param>
/// <param name="Content">Its decoded bytes; empty when <paramref name="IsEncrypted"/>.</param>
/// <param name="IsEncrypted">Whether it is encrypted in OpenSSL's former way, which its headers say (RFC 1421).</param>
internal sealed record PemBlock(string Label, ImmutableArray<byte> Content, bool IsEncrypted)
{
    private const string Begin = "-----BEGIN ";
    private const string Dashes = "-----";
    private const string EncryptedHeader = "4,ENCRYPTED";

    /// <summary>Returns all blocks of a file; text around them is ignored.</summary>
    /// <exception cref="FormatException">
    /// A block is damaged. .NET would leave it out, and trust or present less than the file has.
    /// </exception>
    public static ImmutableArray<PemBlock> Parse(ReadOnlySpan<byte> file)
    {
        var text = TextOf(file);
        var blocks = ImmutableArray.CreateBuilder<PemBlock>();
        var at = 0;
        while ((at = text.IndexOf(Begin, at, StringComparison.Ordinal)) >= 0)
        {
            var (block, end) = BlockAt(text, at + Begin.Length);
            blocks.Add(block ?? throw new FormatException(
                $"the PEM block that begins on line {text.AsSpan(0, at).Count('\n') + 1} is damaged, or its END line is missing"));
            at = end;
        }

        return blocks.ToImmutable();
    }

    /// <summary>
    /// Returns the text of a file in ASCII, which is all that blocks have. So a byte order mark, the zeros of UTF-16 and characters of
    /// any encoding can go. JSON and .env files write line ends as <c>\n</c>.
    /// </summary>
    private static string TextOf(ReadOnlySpan<byte> file)
    {
        var text = new StringBuilder(file.Length);
        foreach (var value in file)
        {
            if (value != 0)
            {
                text.Append(value < 0x80 ? (char)value : ' ');
            }
        }

        return text.Replace("\\r", string.Empty).Replace("\\n", "\n").ToString();
    }

    private static (PemBlock? Block, int End) BlockAt(string text, int labelAt)
    {
        var labelEnd = text.IndexOf(Dashes, labelAt, StringComparison.Ordinal);
        if (labelEnd < 0)
        {
            return default;
        }

        var (label, start) = (text[labelAt..labelEnd], labelEnd + Dashes.Length);
        var end = text.IndexOf($"-----END {label}-----", start, StringComparison.Ordinal);
        if (end < 0)
        {
            return default;
        }

        var inside = text.AsSpan(start, end - start);
        if (inside.Contains(EncryptedHeader, StringComparison.Ordinal))
        {
            return (new(label, [], IsEncrypted: true), end);
        }

        var content = new byte[inside.Length];
        return Convert.TryFromBase64Chars(inside, content, out var length) && length > 0
            ? (new(label, [.. content.AsSpan(0, length)], IsEncrypted: false), end)
            : default;
    }
}
