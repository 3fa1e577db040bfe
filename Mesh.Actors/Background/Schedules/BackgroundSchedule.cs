namespace Mesh;

/// <summary>A schedule, with the definition that is in force in the cluster.</summary>
public sealed record BackgroundSchedule
{
    /// <summary>The name in <c>AddSchedule</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The service or workflow that the schedule calls.</summary>
    public required string Service { get; init; }

    /// <summary>The method that the schedule calls.</summary>
    public required string Method { get; init; }

    /// <summary>The cron expression that is in force.</summary>
    public required string Expression { get; init; }

    /// <summary>The time zone of the expression.</summary>
    public required string TimeZone { get; init; }

    /// <summary>The expression in <c>AddSchedule</c>, if the schedule was changed at run time; otherwise null.</summary>
    public string? DeclaredExpression { get; init; }

    /// <summary>The time zone in <c>AddSchedule</c>, if the schedule was changed at run time; otherwise null.</summary>
    public string? DeclaredTimeZone { get; init; }

    /// <summary>The due time of the next occurrence; null in a test in which schedules do not run by themselves.</summary>
    public DateTimeOffset? NextDueTime { get; init; }

    /// <summary>The key of the last run in <see cref="Service"/>; null before the first run.</summary>
    public string? LastRunKey { get; init; }

    /// <summary>The due time of the last run; null before the first run.</summary>
    public DateTimeOffset? LastDueTime { get; init; }

    /// <summary>Whether the last run is queued, running, waiting, retrying or blocked.</summary>
    public bool IsRunning { get; init; }

    /// <summary>The last run and up to four other runs that the store still has, with their outcomes. The latest due time is first.</summary>
    public IReadOnlyList<BackgroundScheduleRun> RecentRuns { get; init; } = [];

    /// <summary>The number of occurrences that have started no run, because of an overlap, a pause or an outage.</summary>
    public long SkipCount { get; init; }

    /// <summary>The pause of the schedule; null if the schedule is not paused.</summary>
    public BackgroundPause? Pause { get; init; }
}
