using System.Text;
using System.Text.RegularExpressions;

namespace Mesh.Administration;

/// <summary>Shortens stored JSON for a page. Text that was shortened ends with an ellipsis.</summary>
internal static partial class Excerpts
{
    private const int MaxPreviewCharacters = 200;
    private const int MaxValueCharacters = 1_000;
    private const int MaxDocumentCharacters = 64_000;

    /// <summary>Indenting needs the whole document in memory, and multiplies the size of deeply nested JSON.</summary>
    private const int MaxIndentedBytes = 256 * 1024;

    /// <summary>Returns the start of a state, for a list of keys.</summary>
    public static string FromState(ReadOnlySpan<byte> json) => ToOneLine(json, MaxPreviewCharacters);

    /// <summary>Returns the value of an entry, or the arguments of a call.</summary>
    public static string FromValue(ReadOnlySpan<byte> json) => ToOneLine(json, MaxValueCharacters);

    public static string FromText(string text) => Shorten(text, MaxValueCharacters);

    /// <summary>Returns a whole state, indented unless it is very large.</summary>
    public static (string Text, bool IsShortened) FromDocument(byte[] json)
    {
        var text = json.Length <= MaxIndentedBytes ? string.Join('\n', StoredJson.Lines(json)) : Encoding.UTF8.GetString(json);
        return (Shorten(text, MaxDocumentCharacters), text.Length > MaxDocumentCharacters);
    }

    /// <summary>Replaces the escape sequences of JSON, which may have been shortened, with their characters.</summary>
    public static string Unescape(string json) => EscapeSequence().Replace(json, match => Regex.Unescape(match.Value));

    [GeneratedRegex("""\\(u[0-9a-fA-F]{4}|["\\/bfnrt])""")]
    private static partial Regex EscapeSequence();

    private static string ToOneLine(ReadOnlySpan<byte> json, int maxCharacters) => Shorten(StoredJson.OneLine(json), maxCharacters);

    private static string Shorten(string text, int maxCharacters) => text.Length <= maxCharacters
        ? text
        : $"{text.AsSpan(0, maxCharacters - (char.IsLowSurrogate(text[maxCharacters]) ? 1 : 0))}…";
}
