namespace Mesh.Workflows;

/// <summary>The retries, the timeouts and the limit of a step.</summary>
public sealed record StepOptions
{
    /// <summary>The value of <see cref="MaxAttempts"/> with which a step is retried until it succeeds or refuses.</summary>
    public const int UnlimitedAttempts = ServiceSettings.UnlimitedAttempts;

    private const int MaxPartitionLength = 200;

    private static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    /// <summary>The number of failed attempts after which the step fails with <c>step-failed</c>. The default is 10.</summary>
    public int MaxAttempts { get; init; } = 10;

    /// <summary>The time limit of each attempt, of at most 30 days. The default is 10 minutes.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The pause after the first failed attempt. It doubles with each further one, and jitter shortens each pause by up to a tenth. The
    /// default is one second.
    /// </summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest pause between two attempts, of at most 30 days. The default is one hour.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = TimeSpan.FromHours(1);

    /// <summary>
    /// The time after which an attempt that has stored no further checkpoint counts as failed, of at most 30 days. The default is none.
    /// </summary>
    public TimeSpan? CheckpointTimeout { get; init; }

    /// <summary>The name of a limit from <c>AddLimit</c>. Each attempt waits for a slot of it before its timeout starts.</summary>
    public string? Limit { get; init; }

    /// <summary>
    /// The part of the limit that the step belongs to, such as a tenant, of at most 200 characters. The limit serves its partitions
    /// in turn.
    /// All steps without a partition share one.
    /// </summary>
    public string? Partition { get; init; }

    internal static StepOptions Default { get; } = new();

    /// <summary>Returns what is invalid; null if nothing is.</summary>
    internal string? Validate()
    {
        if (MaxAttempts < 1)
        {
            return $"MaxAttempts is {MaxAttempts}; it must be at least 1";
        }

        if (Timeout <= TimeSpan.Zero || Timeout > Longest)
        {
            return $"Timeout is {Timeout}; it must be positive, and at most 30 days";
        }

        if (CheckpointTimeout <= TimeSpan.Zero || CheckpointTimeout > Longest)
        {
            return $"CheckpointTimeout is {CheckpointTimeout}; it must be positive, and at most 30 days";
        }

        if (Partition is not null && Limit is null)
        {
            return "Partition is set, but has no effect without Limit";
        }

        if (Partition is { Length: > 0 } && (Partition.Length > MaxPartitionLength || RequestKey.FaultOf(Partition) is not null))
        {
            return $"Partition has {Partition.Length} characters; it must have at most {MaxPartitionLength} characters of valid Unicode";
        }

        return RetryDelay < TimeSpan.Zero || MaxRetryDelay < TimeSpan.Zero || MaxRetryDelay > Longest
            ? $"RetryDelay is {RetryDelay} and MaxRetryDelay is {MaxRetryDelay}; they must be from zero to 30 days"
            : null;
    }

    /// <summary>Returns the pause after a failed attempt, whose number starts at 1.</summary>
    internal TimeSpan GetRetryDelay(int attempt) =>
        TimeSpan.FromTicks((long)Math.Min(RetryDelay.Ticks * Math.Pow(2, Math.Min(attempt - 1, 62)), MaxRetryDelay.Ticks));
}
