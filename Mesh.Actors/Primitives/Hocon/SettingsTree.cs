using System.Collections.Immutable;
using System.Text;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace Mesh.Primitives;

/// <summary>Flattens the parser's tree into a list of settings.</summary>
internal static class SettingsTree
{
    /// <summary>Returns all values by path. Dots join the parts of a path; a part that contains a dot is quoted.</summary>
    internal static ImmutableSortedDictionary<string, Setting> Leaves(Config config)
    {
        var leaves = ImmutableSortedDictionary.CreateBuilder<string, Setting>(StringComparer.Ordinal);
        if (config.Root?.GetObject() is { } root)
        {
            Collect(root, [], leaves);
        }

        return leaves.ToImmutable();
    }

    /// <summary>Returns a path with each of its parts in quotes, as a HOCON key.</summary>
    internal static string QuotedPath(string path) => string.Join('.', Parts(path).Select(Quote));

    /// <summary>Splits a path into its parts, without quotes.</summary>
    internal static IEnumerable<string> Parts(string path)
    {
        var part = new StringBuilder();
        var quoted = false;
        foreach (var letter in path)
        {
            if (letter == '"')
            {
                quoted = !quoted;
            }
            else if (letter == '.' && !quoted)
            {
                yield return part.ToString();
                part.Clear();
            }
            else
            {
                part.Append(letter);
            }
        }

        yield return part.ToString();
    }

    /// <summary>Returns a name as part of a path: in quotes if it contains a dot.</summary>
    internal static string Part(string name) => name.Contains('.') ? $"\"{name}\"" : name;

    /// <summary>Returns the content as a quoted HOCON string.</summary>
    internal static string Quote(string content)
    {
        var quoted = new StringBuilder("\"");
        foreach (var letter in content)
        {
            _ = letter switch
            {
                '"' or '\\' => quoted.Append('\\').Append(letter),
                _ when char.IsControl(letter) => quoted.Append($"\\u{(int)letter:x4}"),
                _ => quoted.Append(letter),
            };
        }

        return quoted.Append('"').ToString();
    }

    private static void Collect(
        HoconObject section,
        ImmutableArray<string> path,
        ImmutableSortedDictionary<string, Setting>.Builder leaves)
    {
        foreach (var (key, value) in section.Items)
        {
            var below = path.Add(Part(key));
            if (value.GetObject() is { Items.Count: > 0 } inner)
            {
                Collect(inner, below, leaves);
            }
            else
            {
                leaves[string.Join('.', below)] = Setting.Of(value);
            }
        }
    }
}

/// <summary>One value as written in the text, not yet interpreted.</summary>
/// <param name="Text">The value; null for a list, a section or no value.</param>
/// <param name="List">The entries of a list; null for anything else.</param>
/// <param name="IsSection">Whether it is a section without keys.</param>
internal sealed record Setting(string? Text, ImmutableArray<string>? List, bool IsSection)
{
    /// <summary>Where it comes from: <c>node.conf, line 3</c> or <c>variable MESH_PORT</c>; null if that is not known.</summary>
    internal string? Origin { get; private init; }

    /// <summary>Whether this text comes from <c>reference.conf</c>.</summary>
    internal bool IsDefault { get; private init; }

    internal static Setting Of(HoconValue value)
    {
        var origin = HoconTree.OriginOf(value);
        if (value.IsObject())
        {
            return new Setting(null, null, true) { Origin = origin };
        }

        // The parser's own IsArray returns false for an empty list.
        return value.Values.Any(element => element.IsArray())
            ? new Setting(null, [.. value.GetArray().Select(entry => entry.GetString() ?? "?")], false) { Origin = origin }
            : new Setting(value.GetString(), null, false) { Origin = origin, IsDefault = value.Values is [IPlaced { Origin: null }, ..] };
    }

    /// <summary>The value as error messages show it.</summary>
    public override string ToString() => this switch
    {
        { IsSection: true } => "a section",
        { List: { } list } => $"[{string.Join(", ", list)}]",
        { Text: { } text } => Show(text),
        _ => "missing a value",
    };

    /// <summary>Appends to a sentence where this setting comes from, if that is known.</summary>
    internal string WithOrigin(string sentence) => Origin is null ? sentence : $"{sentence.TrimEnd('.')} ({Origin}).";

    /// <summary>Returns a plain word unchanged, and in quotes what could be misread in a sentence.</summary>
    internal static string Show(string text) =>
        text.Length > 0 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || "-_.:/+%[]".Contains(letter))
            ? text
            : SettingsTree.Quote(text);

    /// <summary>
    /// Replaces control characters with question marks: a parser's errors quote its input, which could control the terminal.
    /// </summary>
    internal static string Printable(string text) => string.Concat(text.Select(letter => char.IsControl(letter) ? '?' : letter));
}
