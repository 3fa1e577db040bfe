using System.Text.Json;
using System.Text.RegularExpressions;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Reads conditions as operators type them: <c>status = Unpaid and placed >= 2026-12-01</c>.</summary>
internal static partial class ConditionText
{
    /// <summary>Returns the conditions of a text. A value that contains spaces is written as a JSON string.</summary>
    /// <param name="text">The text; null for no conditions.</param>
    /// <param name="indexes">The service's indexes, which tell whether a value such as <c>42</c> is a string.</param>
    /// <exception cref="MeshException">The text is not a list of conditions.</exception>
    public static IReadOnlyList<QueryCondition> Parse(string? text, StateIndexes indexes)
    {
        var matches = Condition().Matches(text ?? "");
        if (matches.Sum(match => match.Length) < (text ?? "").TrimEnd().Length)
        {
            throw BoundQuery.Invalid(
                "The conditions are invalid. Write MEMBER OPERATOR VALUE with one of =, !=, <, <=, >, >= and ^= (starts with). "
                + "Join conditions with \"and\", and put double quotes around a value that contains spaces.");
        }

        return [.. matches.Select(match => Create(match.Groups["member"].Value, match.Groups["op"].Value, match.Groups["value"].Value, indexes))];
    }

    private static QueryCondition Create(string member, string symbol, string value, StateIndexes indexes)
    {
        var name = symbol switch
        {
            "<" => QueryOperators.Less,
            "<=" => QueryOperators.LessOrEqual,
            ">" => QueryOperators.Greater,
            ">=" => QueryOperators.GreaterOrEqual,
            "^=" => QueryOperators.StartsWith,
            "!=" => QueryOperators.NotEqual,
            _ => QueryOperators.Equal,
        };
        var isText = indexes.Find(member)?.Encoding.OperandType == typeof(string) && value != "null" && !value.StartsWith('"');
        var json = isText ? null : TryParseJson(value);
        if (json is null && value.StartsWith('"'))
        {
            throw BoundQuery.Invalid($"The quoted value for '{member}' is not a valid JSON string. Write a backslash as two backslashes.");
        }

        return new(member, name, json ?? JsonSerializer.SerializeToElement(value));
    }

    private static JsonElement? TryParseJson(string value)
    {
        try
        {
            return JsonElement.Parse(value);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    [GeneratedRegex("""\G\s*(?<member>[^\s<>=!^]+)\s*(?<op><=|>=|\^=|!=|==?|<|>)\s*(?<value>"(?:[^"\\]|\\.)*"|[^\s"<>=][^\s"]*)(?:\s+and\s+(?=\S)|\s*$)""", RegexOptions.IgnoreCase)]
    private static partial Regex Condition();
}
