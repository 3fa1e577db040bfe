using System.Text.Json.Serialization;

namespace Mesh.Background;

/// <summary>The state of a schedule's key. A stored format. No member says that a run is in progress, so no such flag can get stuck.</summary>
internal sealed record ScheduleState
{
    /// <summary>Null until a node has declared the schedule.</summary>
    [JsonPropertyName("definition")]
    public ScheduleDefinition? Definition { get; init; }

    /// <summary>
    /// The change that the application has made at run time; null for none. <see cref="Definition"/> has the changed times and the declared
    /// hash.
    /// </summary>
    [JsonPropertyName("change"), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ScheduleChange? Change { get; init; }

    [JsonPropertyName("nextDueTime")]
    public DateTimeOffset? NextDueTime { get; init; }

    [JsonPropertyName("lastRun")]
    public ScheduleRun? LastRun { get; init; }

    [JsonPropertyName("skipCount")]
    public long SkipCount { get; init; }

    /// <summary>The due time of the last occurrence that was started or skipped. A manual run does not change it.</summary>
    [JsonPropertyName("lastOccurrence")]
    public DateTimeOffset? LastOccurrence { get; init; }

    /// <summary>The due time of the last occurrence, if the last run has prevented it; otherwise null.</summary>
    [JsonPropertyName("lastOverlap")]
    public DateTimeOffset? LastOverlap { get; init; }

    /// <summary>When a due occurrence first found no member with the schedule's name; null while a member has that name.</summary>
    [JsonPropertyName("undeclaredSince")]
    public DateTimeOffset? UndeclaredSince { get; init; }

    /// <summary>Returns the declared times if a change is in force. A change is not in force if release 1.8 has replaced the definition.</summary>
    public ScheduleTimes? FindDeclaredTimes() => Change?.Times == Definition?.GetTimes() ? Change?.Declared : null;

    /// <summary>Returns the definition as the code has declared it.</summary>
    public ScheduleDefinition? GetDeclared() => Definition?.With(FindDeclaredTimes());
}

/// <summary>A cron expression and its time zone.</summary>
internal sealed record ScheduleTimes([property: JsonPropertyName("cron")] string Cron, [property: JsonPropertyName("timeZone")] string TimeZone);

/// <summary>The times that the application has set at run time, and the times that its code declares.</summary>
internal sealed record ScheduleChange(
    [property: JsonPropertyName("times")] ScheduleTimes Times, [property: JsonPropertyName("declared")] ScheduleTimes Declared);

/// <summary>A run that a schedule has started. It has its own service, because the definition can change while it runs.</summary>
internal sealed record ScheduleRun(
    [property: JsonPropertyName("service")] string Service,
    [property: JsonPropertyName("key")] string Key,
    [property: JsonPropertyName("isWorkflow")] bool IsWorkflow,
    [property: JsonPropertyName("dueTime")] DateTimeOffset DueTime,
    [property: JsonPropertyName("startedAt")] DateTimeOffset StartedAt);

/// <summary>What has happened to an occurrence.</summary>
internal enum OccurrenceOutcome
{
    Started,

    /// <summary>The last run had not ended.</summary>
    Overlap,

    Paused,

    /// <summary>The occurrence became due while an earlier occurrence was waiting, or was waiting when its expression was replaced.</summary>
    Missed,
}
