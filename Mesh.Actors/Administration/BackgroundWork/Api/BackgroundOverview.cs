namespace Mesh;

/// <summary>Represents the background work of the whole cluster.</summary>
public sealed record BackgroundOverview
{
    /// <summary>Gets one summary for each service, workflow and limit, ordered by kind and name.</summary>
    public required IReadOnlyList<BackgroundSummary> Summaries { get; init; }

    /// <summary>Gets a sentence for each part that is missing, such as the running work of a node that did not answer.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The sorted names of the schedules that a member has, and that are paused.</summary>
    internal IReadOnlyList<string> PausedSchedules { get; init; } = [];
}

/// <summary>Represents the background work of one service, workflow or limit.</summary>
public sealed record BackgroundSummary
{
    /// <summary>Gets the name of the service, the workflow or the limit.</summary>
    public required string Name { get; init; }

    /// <summary>Gets what the name refers to.</summary>
    public required BackgroundSummaryKind Kind { get; init; }

    /// <summary>Gets the count of each of the six states. The counts are not from one snapshot.</summary>
    public required IReadOnlyDictionary<BackgroundState, BackgroundCount> Counts { get; init; }

    /// <summary>Gets the longest wait among the queued work that was counted. The value is zero if no work is queued.</summary>
    public TimeSpan OldestWait { get; init; }

    /// <summary>Gets the pauses that are in force. For a limit, the list includes the pauses of its partitions.</summary>
    public IReadOnlyList<BackgroundPause> Pauses { get; init; } = [];

    internal bool IsPaused => Pauses.Any(pause => pause.Target.Partition is null);
}

/// <summary>Specifies what a <see cref="BackgroundSummary"/> describes.</summary>
public enum BackgroundSummaryKind
{
    /// <summary>The jobs, messages and reminders of a service.</summary>
    Service,

    /// <summary>The instances of a workflow, and the messages to them, such as starts and signals.</summary>
    Workflow,

    /// <summary>The instances that wait for a limit, and the steps that run under it. Their workflows count them too.</summary>
    Limit,
}

/// <summary>Represents a count that may have stopped at a maximum.</summary>
public sealed record BackgroundCount
{
    /// <summary>Gets the number of items that were counted.</summary>
    public long Value { get; init; }

    /// <summary>Gets a value that indicates whether the count has stopped early, so that there can be more items.</summary>
    public bool IsCapped { get; init; }
}
