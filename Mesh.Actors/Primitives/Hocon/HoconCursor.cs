using System.Text;
using System.Text.RegularExpressions;

namespace Mesh.Primitives;

/// <summary>A position in a HOCON text, with its line.</summary>
internal sealed partial class HoconCursor(string text)
{
    private const string Triple = "\"\"\"";

    private int _at;

    /// <summary>The line of the position, from 1.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>Whether the text has been read to its end.</summary>
    public bool IsOver => _at >= text.Length;

    /// <summary>The character here; a line break at the end of the text.</summary>
    public char Current => IsOver ? '\n' : text[_at];

    /// <summary>Whether the line ends here, perhaps with a comment.</summary>
    public bool IsAtLineEnd => Current is '\n' or '\r' or '#' || IsAt("//");

    /// <summary>Whether HOCON counts the character as blank: also a no-break space or a byte order mark, but no line break.</summary>
    public bool IsAtBlank => Current is not ('\n' or '\r') && (char.IsWhiteSpace(Current) || Current == '\uFEFF');

    /// <summary>Whether a string in quotes begins here that can have several lines.</summary>
    public bool IsAtTriple => IsAt(Triple);

    /// <summary>Whether the text continues with these characters.</summary>
    public bool IsAt(string wanted) => string.CompareOrdinal(text, _at, wanted, 0, wanted.Length) == 0;

    /// <summary>The number before the comma that is right before this position; null without either.</summary>
    public string? NumberBeforeComma
    {
        get
        {
            var end = _at - 1;
            var from = end;
            while (from > 0 && end < text.Length && text[end] == ',' && char.IsAsciiDigit(text[from - 1]))
            {
                from--;
            }

            return from < end ? text[from..end] : null;
        }
    }

    /// <summary>Whether another file is included here.</summary>
    public bool IsAtInclude => Current == 'i' && Include().IsMatch(text, _at);

    /// <summary>Moves behind the character here, and returns it.</summary>
    public char Next()
    {
        var passed = Current;
        _at++;
        Line += passed == '\n' || (passed == '\r' && Current != '\n') ? 1 : 0;
        return passed;
    }

    /// <summary>Moves behind the character if it is here.</summary>
    public bool Take(char wanted)
    {
        var isHere = !IsOver && Current == wanted;
        if (isHere)
        {
            Next();
        }

        return isHere;
    }

    /// <summary>Moves to the end of the text.</summary>
    public void End() => _at = text.Length;

    /// <summary>Moves to the next character on this line that is not blank.</summary>
    public void SkipBlanks()
    {
        while (!IsOver && IsAtBlank)
        {
            Next();
        }
    }

    /// <summary>Moves to the next character that is neither blank nor in a comment, on any line.</summary>
    /// <param name="commas">Whether to skip commas, too.</param>
    public void SkipLines(bool commas = false)
    {
        while (!IsOver && (IsAtBlank || IsAtLineEnd || (commas && Current == ',')))
        {
            if (Current is '#' or '/')
            {
                SkipLine();
            }
            else
            {
                Next();
            }
        }
    }

    /// <summary>Moves to the end of this line.</summary>
    public void SkipLine() => _at = LineEnd;

    /// <summary>Reads a reference to a variable, or up to the end of the line if it does not end on it.</summary>
    public string Reference()
    {
        var length = text.AsSpan(_at).IndexOfAny('}', '\n', '\r');
        var end = length < 0 ? text.Length : _at + length;
        var found = end < text.Length && text[end] == '}' ? text[_at..(end + 1)] : text[_at..end].TrimEnd();
        _at += found.Length;
        return found;
    }

    /// <summary>Reads a string in quotes.</summary>
    /// <returns>The content; or what is wrong, with the line, and no content.</returns>
    public (string? Content, int Line, string? Fault) Quoted()
    {
        var line = Line;
        if (IsAtTriple)
        {
            var end = text.IndexOf(Triple, _at + Triple.Length, StringComparison.Ordinal);
            while (end >= 0 && end + Triple.Length < text.Length && text[end + Triple.Length] == '"')
            {
                end++; // more than three quotes at the end: the first ones are part of the content
            }

            if (end < 0)
            {
                End();
                return Unclosed();
            }

            return (Skipped(end + Triple.Length)[Triple.Length..^Triple.Length], line, null);
        }

        var content = new StringBuilder();
        Next();
        while (Current is not ('\n' or '\r'))
        {
            var letter = Next();
            if (letter == '"')
            {
                return (content.ToString(), line, null);
            }

            char? meant = letter != '\\' ? letter : IsDrive(content) ? null : Escaped();
            if (meant is null)
            {
                return (
                    null, line, "has an invalid escape sequence in a quoted string; write '\\\\' for a backslash, or use '/' in a path");
            }

            content.Append(meant.Value);
        }

        return Unclosed();

        (string?, int, string) Unclosed() => (null, line, "has a quote that is never closed");
    }

    private int LineEnd => text.AsSpan(_at).IndexOfAny('\n', '\r') is var length and >= 0 ? _at + length : text.Length;

    /// <summary>Whether the content so far is that of a path as Windows writes it: <c>C:\temp</c> contains no tab.</summary>
    private static bool IsDrive(StringBuilder content) => content.Length == 2 && content[1] == ':' && char.IsAsciiLetter(content[0]);

    private char? Escaped()
    {
        const int Digits = 4;
        var letter = Next();
        if (letter == 'u' && _at + Digits <= text.Length && ushort.TryParse(
            text.AsSpan(_at, Digits), System.Globalization.NumberStyles.AllowHexSpecifier,
            System.Globalization.CultureInfo.InvariantCulture, out var code))
        {
            _at += Digits;
            return (char)code;
        }

        return letter switch
        {
            '"' or '\\' or '/' => letter,
            'b' => '\b',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            _ => null,
        };
    }

    private string Skipped(int end)
    {
        var from = _at;
        while (_at < end)
        {
            Next();
        }

        return text[from..end];
    }

    [GeneratedRegex("""\Ginclude[ \t]+(?:"|required|file|url|classpath)""")]
    private static partial Regex Include();
}
