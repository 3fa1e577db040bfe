namespace Mesh;

/// <summary>Represents a job, a message, a reminder or a workflow instance. Its key, arguments and error are data of the application's users.</summary>
public sealed record BackgroundItem
{
    /// <summary>Gets the ID, which selects the item in <see cref="BackgroundFilter.Ids"/>. The ID of a message is its number.</summary>
    public required string Id { get; init; }

    /// <summary>Gets the kind of work.</summary>
    public required BackgroundItemKind Kind { get; init; }

    /// <summary>Gets the state.</summary>
    public required BackgroundState State { get; init; }

    /// <summary>Gets the service or the workflow.</summary>
    public required string Service { get; init; }

    /// <summary>Gets the key.</summary>
    public required string Key { get; init; }

    /// <summary>Gets the ID for <see cref="IMeshBackground.FindJobAsync"/>. Null means that the item is not a job.</summary>
    public string? JobId { get; init; }

    /// <summary>Gets the method of a job or message, the name of a reminder, or the step or wait of an instance. Null means none is known.</summary>
    public string? Method { get; init; }

    /// <summary>Gets the first 1,000 characters of the arguments as JSON. The value is null for instances.</summary>
    public string? Arguments { get; init; }

    /// <summary>Gets the number of failed attempts. The value is zero for failed instances, and if <see cref="Node"/> is set.</summary>
    public int FailedAttempts { get; init; }

    /// <summary>Gets the time since which the item has been in its state. For a queued message, that is when it was sent.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>
    /// Gets the time at which a job was enqueued, a message was sent, or an instance was started. The value is null for running steps,
    /// for reminders, and for a message whose ID has no time.
    /// </summary>
    public DateTimeOffset? CreatedAt { get; init; }

    /// <summary>Gets the time at which delayed or retrying work runs next, or at which a wait times out.</summary>
    public DateTimeOffset? DueAt { get; init; }

    /// <summary>Gets the node that runs the item. The value is null unless the item is running, and its node has answered.</summary>
    public string? Node { get; init; }

    /// <summary>Gets the limit that an instance waits for, or that a step runs under.</summary>
    public string? Limit { get; init; }

    /// <summary>Gets what queued or waiting work waits for, in words, such as <c>a worker</c>.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>Gets the pause that keeps the item from beginning. Null means that no pause applies.</summary>
    public BackgroundPause? Pause { get; init; }

    /// <summary>Gets the last error. The error stays while the item is retried. The value is null for running steps.</summary>
    public BackgroundError? Error { get; init; }

    /// <summary>Gets the actions that the item accepts in its state.</summary>
    public IReadOnlyList<BackgroundAction> Actions { get; init; } = [];

    /// <summary>The number of a message or a job; zero for an item without a row of its own.</summary>
    internal long Number { get; init; }

    /// <summary>The name of a reminder; null for any other item.</summary>
    internal string? ReminderName { get; init; }

    /// <summary>Whether an instance has more in its history than its start, or a message to a workflow is not a start.</summary>
    internal bool HasBegun { get; init; }

    /// <summary>Whether the item is a recurring reminder, which has a run that is not due yet.</summary>
    internal bool RunsLater { get; init; }

    /// <summary>The ID of an instance's run or of a reminder's occurrence, so that an action leaves a later one alone.</summary>
    internal string? Run { get; init; }

    internal bool IsBlocked { get; init; }

    /// <summary>Whether a job or a message was sent with a delay, which may have passed.</summary>
    internal bool IsDelayed { get; init; }

    /// <summary>Whether an instance has been canceled, and has not ended yet.</summary>
    internal bool IsCancellationRequested { get; init; }

    internal string? Partition { get; init; }
}

/// <summary>Specifies the kind of a <see cref="BackgroundItem"/>.</summary>
public enum BackgroundItemKind
{
    /// <summary>A message or an event, including a delayed message.</summary>
    Message,

    /// <summary>A reminder.</summary>
    Reminder,

    /// <summary>An instance of a workflow.</summary>
    Workflow,

    /// <summary>An enqueued job, or a run of a schedule. The item has a <see cref="BackgroundItem.JobId"/>.</summary>
    Job,
}

/// <summary>Represents a page of background work.</summary>
public sealed record BackgroundPage
{
    /// <summary>Gets the items. With a filter, a page can be short or empty although more pages follow.</summary>
    public required IReadOnlyList<BackgroundItem> Items { get; init; }

    /// <summary>Gets the token for the next page. Null means that this is the last page.</summary>
    public string? ContinuationToken { get; init; }

    /// <inheritdoc cref="BackgroundOverview.Warnings"/>
    public IReadOnlyList<string> Warnings { get; init; } = [];
}
