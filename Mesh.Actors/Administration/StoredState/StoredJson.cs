using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Mesh.Administration;

/// <summary>Shows JSON from a store, which may be anything that a database accepts as JSON.</summary>
internal static class StoredJson
{
    /// <summary>For state, whose depth nobody limits but the serializer that wrote it.</summary>
    public static JsonDocumentOptions Deep { get; } = new() { MaxDepth = 1_000 };

    private static readonly JsonWriterOptions Indented = new()
    {
        Indented = true,
        NewLine = "\n",
        MaxDepth = Deep.MaxDepth,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, // people read it; the dashboard encodes it as HTML text
    };

    /// <summary>Returns indented lines.</summary>
    public static string[] Lines(byte[] json)
    {
        using var text = new MemoryStream(json.Length * 2);
        try
        {
            using var document = JsonDocument.Parse(json, Deep);
            using var writer = new Utf8JsonWriter(text, Indented);
            document.RootElement.WriteTo(writer);
        }
        catch (Exception odd) when (odd is JsonException or InvalidOperationException)
        {
            return [OneLine(json)]; // such as half a surrogate pair, which is no text
        }

        return Encoding.UTF8.GetString(text.GetBuffer(), 0, (int)text.Length).Split('\n');
    }

    /// <summary>Removes line ends and blanks between values. All else stays to the byte, such as the digits of numbers.</summary>
    public static string OneLine(ReadOnlySpan<byte> json)
    {
        var (line, length, isText, isEscaped) = (new byte[json.Length], 0, false, false);
        foreach (var one in json)
        {
            if (isText || one is not ((byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n'))
            {
                line[length++] = one;
            }

            isText ^= one == (byte)'"' && !isEscaped;
            isEscaped = isText && one == (byte)'\\' && !isEscaped;
        }

        return Encoding.UTF8.GetString(line, 0, length);
    }
}
