using System.Text.Json.Serialization;

namespace Mesh.Schedules;

/// <summary>The state of a schedule's key. A stored format. No member says that a run is in progress, so no such flag can get stuck.</summary>
internal sealed record ScheduleState
{
    /// <summary>Null until a node has declared the schedule.</summary>
    [JsonPropertyName("definition")]
    public ScheduleDefinition? Definition { get; init; }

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
}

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
