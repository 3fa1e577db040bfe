using System.Text.RegularExpressions;

namespace Mesh.Keys;

/// <summary>Reads cron expressions as people type them, and recognizes the expressions of other schedulers. Pure.</summary>
internal static partial class CronText
{
    public const int FieldsWithSeconds = 6;

    private const int StandardFields = 5;

    private static readonly char[] Separators = [' ', '\t'];

    /// <summary>Removes line breaks, and spaces around commas.</summary>
    /// <remarks>An expression that Cronos accepts is returned unchanged, because its text identifies a stored schedule or reminder.</remarks>
    public static string Normalize(string expression)
    {
        var spaced = string.Concat(expression.Select(character => char.IsWhiteSpace(character) && character != '\t' ? ' ' : character));
        var joined = string.Join(',', spaced.Split(',', StringSplitOptions.TrimEntries));
        return joined == expression.Trim(Separators) ? expression : joined;
    }

    public static string[] Split(string expression) => expression.Split(Separators, StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns how to correct an invalid expression that ends with a year; null for any other expression.</summary>
    public static string? FindYearError(string[] fields) => fields.Length switch
    {
        FieldsWithSeconds + 1 => "It has seven fields, and the field for the year is not supported. Remove the last field.",
        FieldsWithSeconds when Year().IsMatch(fields[^1]) || HasEventBridgeOrder(fields) =>
            "Its sixth field looks like a year, which is not supported. Remove that field, because six fields start with the second.",
        _ => null,
    };

    /// <summary>Returns how another scheduler reads a valid expression, and the remedy; null if no other meaning is known.</summary>
    public static string? FindAmbiguity(string[] fields)
    {
        if (fields.Length < StandardFields) // a macro
        {
            return null;
        }

        if (HasEventBridgeOrder(fields))
        {
            return "Mesh reads the first of six fields as the second, but Amazon EventBridge reads it as the minute, and the last as the "
                + "year. For the meaning of EventBridge, remove the last field. For the meaning of Mesh, replace ? with *.";
        }

        var (dayOfMonth, dayOfWeek) = (fields[^3], fields[^1]);
        if (fields.Contains("?") && NumberedDay().IsMatch(dayOfWeek))
        {
            return "Mesh counts the days of the week from 1 for Monday, but Quartz and Amazon EventBridge count from 1 for Sunday. Write "
                + "the days as names, such as MON.";
        }

        // Crontab also requires both days if one of the fields starts with an asterisk.
        return fields.Length == StandardFields && dayOfMonth[0] is not ('*' or '?') && dayOfWeek[0] is not ('*' or '?')
            ? "Mesh requires both the day of the month and the day of the week to match, but crontab runs on dates that match "
                + "either. For the meaning of crontab, use two expressions. For the meaning of Mesh, add a first field 0 for the second."
            : null;
    }

    /// <summary>EventBridge requires a question mark in one of its two fields for days. Mesh has the hour and the month in those places.</summary>
    private static bool HasEventBridgeOrder(string[] fields) => fields is [_, _, "?", _, _, _] or [_, _, _, _, "?", _];

    [GeneratedRegex("^[0-9]{4}")]
    private static partial Regex Year();

    /// <summary>A number after a slash or a number sign is not a day.</summary>
    [GeneratedRegex("(^|[,-])[0-9]")]
    private static partial Regex NumberedDay();
}
