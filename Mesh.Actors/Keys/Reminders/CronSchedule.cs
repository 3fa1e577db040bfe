using System.Globalization;
using Cronos;

namespace Mesh.Keys;

/// <summary>A cron expression in a time zone. Immutable.</summary>
/// <remarks>
/// Cronos only finds the matching local times, and this class converts them to UTC. The conversion of Cronos relies on
/// <see cref="TimeZoneInfo.IsInvalidTime"/>, which is wrong for zones with negative daylight saving time, such as Europe/Dublin. This class
/// only asks for the offset at a UTC time, which is never ambiguous.
/// </remarks>
internal sealed class CronSchedule
{
    /// <summary>
    /// The maximum length of an expression. Cronos parses lists recursively, so a long list overflows the stack. Listing all values needs
    /// about 600 characters.
    /// </summary>
    public const int MaxExpressionLength = 4_096;

    private const int DateFields = 3;
    private const int DescribedOccurrences = 3;

    /// <summary>
    /// The step of the search for offset changes. No zone changes its offset twice within this time, or by more than this time.
    /// </summary>
    private static readonly TimeSpan SearchStep = TimeSpan.FromDays(1);

    private readonly CronExpression _expression;
    private readonly TimeZoneInfo _zone;

    /// <summary>Whether the expression also matches in the second pass through an hour that the clocks repeat.</summary>
    private readonly bool _isInterval;

    private CronSchedule(string text, CronExpression expression, TimeZoneInfo zone, bool isInterval) =>
        (Text, _expression, _zone, _isInterval) = (text, expression, zone, isInterval);

    /// <summary>The expression to store. See <see cref="CronText.Normalize"/>.</summary>
    public string Text { get; }

    /// <summary>The name of the time zone to store.</summary>
    public string TimeZone => _zone.Id;

    /// <exception cref="FormatException">The expression is invalid, or this machine does not know the time zone.</exception>
    public static CronSchedule Parse(string expression, string timeZone)
    {
        if (expression.Length > MaxExpressionLength)
        {
            throw new FormatException($"The cron expression has {expression.Length} characters; the maximum is {MaxExpressionLength}.");
        }

        var zone = TimeZones.Find(timeZone);
        expression = CronText.Normalize(expression);
        var fields = CronText.Split(expression);
        var format = fields.Length == CronText.FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard;
        try
        {
            return new(expression, CronExpression.Parse(expression, format), zone, IsInterval(fields));
        }
        catch (MissingSeedException exception)
        {
            throw new FormatException($"The cron expression \"{expression}\" has an H, which is not supported. Use a number.", exception);
        }
        catch (FormatException exception)
        {
            var why = CronText.FindYearError(fields) ?? exception.Message;
            throw new FormatException($"The cron expression \"{expression}\" is invalid. {why}", exception);
        }
    }

    /// <summary>Checks an expression that the application passes. A stored expression is not checked, and keeps its meaning.</summary>
    /// <exception cref="FormatException">Another scheduler reads the expression differently.</exception>
    public void ThrowIfAmbiguous()
    {
        if (CronText.FindAmbiguity(CronText.Split(Text)) is { } why)
        {
            throw new FormatException($"The cron expression \"{Text}\" is ambiguous. {why}");
        }
    }

    /// <summary>Lists the next occurrences for a warning, in local time and with their days of the week.</summary>
    public string DescribeNext(DateTimeOffset after)
    {
        var times = new List<string>();
        while (times.Count < DescribedOccurrences && GetNext(after) is { } next)
        {
            times.Add(next.ToOffset(_zone.GetUtcOffset(next)).ToString("ddd yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture));
            after = next;
        }

        return $"{string.Join(", ", times)} ({TimeZone})";
    }

    /// <summary>Returns the first occurrence that is later than a time; null if there is none.</summary>
    public DateTimeOffset? GetNext(DateTimeOffset after)
    {
        var from = DateTimeOffset.FromUnixTimeSeconds(after.ToUnixTimeSeconds());
        var isInclusive = false;
        while (true)
        {
            var offset = _zone.GetUtcOffset(from);
            if (_expression.GetNextOccurrence(from.UtcDateTime + offset, isInclusive) is not { } local)
            {
                return null;
            }

            var candidate = new DateTimeOffset(local - offset);
            if (FindOffsetChange(from, candidate) is { } change)
            {
                if (local < change.UtcDateTime + _zone.GetUtcOffset(change))
                {
                    return change; // the clocks skip the local time
                }

                (from, isInclusive) = (change, true);
            }
            else if (_isInterval || !IsRepeatedLocalTime(candidate))
            {
                return candidate;
            }
            else
            {
                (from, isInclusive) = (candidate, false);
            }
        }
    }

    /// <summary>
    /// Whether an expression is an interval, by the rule of Cronos and of Vixie cron: the second, the minute or the hour has a wildcard, a
    /// range or a step.
    /// </summary>
    private static bool IsInterval(string[] fields) => fields is [var macro]
        ? macro.StartsWith("@every", StringComparison.OrdinalIgnoreCase) || macro.Equals("@hourly", StringComparison.OrdinalIgnoreCase)
        : fields.SkipLast(DateFields).Any(field => field.Any(character => character is '*' or '?' or '-' or '/'));

    /// <summary>Returns the first second of a range whose offset differs from the offset at its start; null if there is none.</summary>
    private DateTimeOffset? FindOffsetChange(DateTimeOffset from, DateTimeOffset to)
    {
        var offset = _zone.GetUtcOffset(from);
        var (unchanged, changed) = (from, from);
        while (_zone.GetUtcOffset(changed) == offset)
        {
            if (changed >= to)
            {
                return null;
            }

            unchanged = changed;
            changed = to - changed > SearchStep ? changed + SearchStep : to;
        }

        while ((long)(changed - unchanged).TotalSeconds is > 1 and var seconds)
        {
            var middle = unchanged + TimeSpan.FromSeconds(seconds / 2);
            (unchanged, changed) = _zone.GetUtcOffset(middle) == offset ? (middle, changed) : (unchanged, middle);
        }

        return changed;
    }

    /// <summary>Whether the clocks have shown the same local time before, because they were set back.</summary>
    private bool IsRepeatedLocalTime(DateTimeOffset time)
    {
        var earlierOffset = _zone.GetUtcOffset(time - SearchStep);
        var setBack = earlierOffset - _zone.GetUtcOffset(time);
        return setBack > TimeSpan.Zero && _zone.GetUtcOffset(time - setBack) == earlierOffset;
    }
}
