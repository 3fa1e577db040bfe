using System.Collections.Immutable;
using System.Text;

namespace Mesh.Primitives;

/// <summary>Reads the keys and texts of a HOCON text.</summary>
internal sealed class HoconWords(HoconCursor cursor, HoconFaults faults)
{
    internal const string KeyWithoutValue = "has a key without a value";
    private const string NoUtf8 = "has a character that is not valid UTF-8; save the file as UTF-8";
    private const string Reserved = "$^?!@*&\\`"; // HOCON reserves them, except in quotes
    private static readonly ImmutableArray<string> Roots = ["mesh.", "akka.", "petabridge."];

    /// <summary>Reads a key; null if it has a fault.</summary>
    internal List<string>? Key(bool isRoot)
    {
        if (cursor.IsAtInclude)
        {
            faults.Add(
                cursor.Line,
                "has an include, which is not supported; pass the other file with a separate --config option or AddHoconFile call");
            return null;
        }

        var parts = new List<string>();
        var part = new StringBuilder();
        var (blanks, isNamed, isQuoted) = (0, false, false);
        while (!cursor.IsAtLineEnd && cursor.Current is not ('=' or ':' or ',' or '{' or '}' or '[' or ']') && !cursor.IsAt("+="))
        {
            if (cursor.IsAtBlank)
            {
                cursor.Next();
                blanks++;
                continue;
            }

            if (cursor.Current == '.')
            {
                if (!isNamed)
                {
                    faults.Add(cursor.Line, "has a '.' without a name before it");
                    return null;
                }

                parts.Add(part.ToString());
                part.Clear();
                cursor.Next();
                (blanks, isNamed) = (0, false);
                continue;
            }

            part.Append(' ', isNamed ? blanks : 0); // a key may have blanks within
            (blanks, isNamed) = (0, true);
            if (cursor.Current != '"')
            {
                if (!IsPlain("key"))
                {
                    return null;
                }

                part.Append(cursor.Next());
            }
            else if (cursor.IsAtTriple)
            {
                faults.Add(cursor.Line, "has a key in triple quotes; use ordinary double quotes");
                return null;
            }
            else if (Quoted() is { } quoted)
            {
                part.Append(quoted);
                isQuoted = true;
            }
            else
            {
                return null;
            }
        }

        if (!isNamed)
        {
            faults.Add(
                cursor.Line, parts.Count > 0 ? "has a key that ends with a '.'" : $"has a '{cursor.Current}' without a key before it");
            return null;
        }

        parts.Add(part.ToString());

        // JSON has no other way to write a path.
        return isRoot && isQuoted && parts is [var path] && Roots.Any(root => path.StartsWith(root, StringComparison.Ordinal))
            && !path.Contains("..", StringComparison.Ordinal)
            ? [.. path.TrimEnd('.').Split('.')]
            : parts;
    }

    /// <summary>Reads text up to the end of the line or the next comma or closing bracket; null if it has a fault.</summary>
    /// <param name="inList">Whether it is an entry of a list.</param>
    /// <param name="signed">The line of the sign before it.</param>
    /// <param name="line">The line that it begins on.</param>
    internal string? Text(bool inList, int signed, int line)
    {
        var text = new StringBuilder();
        var (blanks, hasText) = (0, false);
        while (!cursor.IsAtLineEnd && cursor.Current is not (',' or '}' or ']'))
        {
            if (cursor.IsAtBlank)
            {
                cursor.Next();
                blanks++;
                continue;
            }

            text.Append(' ', hasText ? blanks : 0);
            blanks = 0;
            if (cursor.Current == '"')
            {
                if (Quoted() is not { } quoted)
                {
                    return null;
                }

                text.Append(quoted);
            }
            else if (cursor.Current is '=' or ':' or '{' && signed < line)
            {
                faults.Add(signed, KeyWithoutValue); // what looks like its value is the next key
                return null;
            }
            else if (!IsPlain(inList ? "list" : "value"))
            {
                return null;
            }
            else
            {
                text.Append(cursor.Next());
            }

            hasText = true;
        }

        faults.AddIf(!hasText, signed, KeyWithoutValue);
        return hasText ? text.ToString() : null;
    }

    /// <summary>Whether the character here is allowed outside quotes.</summary>
    private bool IsPlain(string where)
    {
        var letter = cursor.Current;
        var fault = letter switch
        {
            '$' when cursor.IsAt("${") =>
                $"has {cursor.Reference()} as part of a {(where == "key" ? where : "value")}; a substitution must be the whole value of "
                + "its key",
            '{' or '[' => $"has a '{letter}' after a {where}; put a comma or a line break before the bracket",
            '=' or ':' => $"has a '{letter}' in an unquoted {where}; put the {where} in double quotes",
            '\u201C' or '\u201D' or '\u201E' or '\u2018' or '\u2019' or '\u00AB' or '\u00BB' =>
                $"has the typographic quote {letter}; use '\"' instead",
            '\uFFFD' => NoUtf8,
            _ when Reserved.Contains(letter, StringComparison.Ordinal) =>
                $"has a '{letter}' in an unquoted {where}; put the {where} in double quotes",
            _ => null,
        };
        faults.AddIf(fault is not null, cursor.Line, fault!);
        return fault is null;
    }

    private string? Quoted()
    {
        var (content, line, fault) = cursor.Quoted();
        if (fault is null && content!.Contains('\uFFFD', StringComparison.Ordinal))
        {
            (content, fault) = (null, NoUtf8);
        }

        faults.AddIf(fault is not null, line, fault!);
        return content;
    }
}
