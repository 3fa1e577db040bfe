namespace Mesh;

/// <summary>Specifies a change of jobs, messages, reminders or workflow instances.</summary>
public enum BackgroundAction
{
    /// <summary>Ends the delay of scheduled or retrying work. A recurring reminder runs its next occurrence early.</summary>
    RunNow,

    /// <summary>Runs failed work again.</summary>
    Retry,

    /// <summary>
    /// Permanently deletes scheduled, queued, retrying or failed work. An instance that has not ended is terminated first. A recurring reminder
    /// loses its whole schedule.
    /// </summary>
    Delete,
}

/// <summary>Represents the result of a <see cref="BackgroundAction"/>.</summary>
public sealed record BackgroundActionResult
{
    /// <summary>Gets the number of items that matched the filter and accepted the action.</summary>
    public long Matched { get; init; }

    /// <summary>Gets the number of further items that were kept, because <see cref="BackgroundFilter.IncludesBegun"/> is not set.</summary>
    public long Kept { get; init; }

    /// <summary>Gets the number of items that were changed.</summary>
    public long Changed { get; init; }

    /// <summary>Gets the number of items that were left alone, because they had begun to run or had left their state.</summary>
    public long Skipped { get; init; }

    /// <summary>Gets the number of reminders and instances whose owners refused the action, or did not answer.</summary>
    public long Failed { get; init; }

    /// <summary>Gets the reasons of the first ten failures.</summary>
    public IReadOnlyList<string> Errors { get; init; } = [];

    /// <summary>Gets a value that indicates whether the action has stopped early. Repeat the action for the remaining items.</summary>
    public bool HasMore { get; init; }
}
