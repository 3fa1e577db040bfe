using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>When a recurring reminder is due. A stored format: <c>{"every":"00:05:00"}</c> or <c>{"cron":"0 19 * * *","timeZone":"UTC"}</c>.</summary>
internal sealed record ReminderSchedule
{
    public static readonly TimeSpan MinPeriod = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan MaxPeriod = TimeSpan.FromDays(3650);

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Every { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cron { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TimeZone { get; init; }

    /// <exception cref="FormatException">The JSON is not a schedule.</exception>
    public static ReminderSchedule Parse(byte[] json)
    {
        try
        {
            var schedule = JsonSerializer.Deserialize<ReminderSchedule>(json, ContractJson.Options);
            var hasValidPeriod = schedule?.Every is { } period && period >= MinPeriod && period <= MaxPeriod;
            return hasValidPeriod || schedule is { Every: null, Cron: not null, TimeZone: not null }
                ? schedule!
                : throw new FormatException("The stored schedule has neither a valid period nor a cron expression.");
        }
        catch (JsonException exception)
        {
            throw new FormatException($"The stored schedule is invalid: {exception.Message}", exception);
        }
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, ContractJson.Options);

    /// <summary>Returns the first occurrence after both times; null if there is none. Occurrences that were missed are skipped.</summary>
    /// <param name="previous">An earlier occurrence, or the time at which the schedule began.</param>
    /// <param name="now">The current time. It can be before <paramref name="previous"/> if the clock was set back.</param>
    /// <exception cref="FormatException">The cron expression is invalid, or this machine does not know the time zone.</exception>
    public DateTimeOffset? GetNext(DateTimeOffset previous, DateTimeOffset now)
    {
        var after = now > previous ? now : previous;
        if (Every is { } period)
        {
            return previous.AddTicks((((after - previous).Ticks / period.Ticks) + 1) * period.Ticks);
        }

        return CronSchedule.Parse(Cron!, TimeZone!).GetNext(after);
    }

    public override string ToString() => Every is { } period ? $"every {period}" : $"{Cron} ({TimeZone})";
}
