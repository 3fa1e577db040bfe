namespace Mesh.Workflows;

/// <summary>The retries and the timeout of a step.</summary>
public sealed record StepOptions
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    /// <summary>The number of failed attempts after which the step fails with <c>step-failed</c>. The default is 10.</summary>
    public int MaxAttempts { get; init; } = 10;

    /// <summary>The time limit of each attempt, of at most 30 days. The default is 10 minutes.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The pause after the first failed attempt. It doubles with each further one. The default is one second.</summary>
    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest pause between two attempts, of at most 30 days. The default is one hour.</summary>
    public TimeSpan MaxRetryDelay { get; init; } = TimeSpan.FromHours(1);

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

        return RetryDelay < TimeSpan.Zero || MaxRetryDelay < TimeSpan.Zero || MaxRetryDelay > Longest
            ? $"RetryDelay is {RetryDelay} and MaxRetryDelay is {MaxRetryDelay}; they must be from zero to 30 days"
            : null;
    }

    /// <summary>Returns the pause after a failed attempt, whose number starts at 1.</summary>
    internal TimeSpan GetRetryDelay(int attempt) =>
        TimeSpan.FromTicks((long)Math.Min(RetryDelay.Ticks * Math.Pow(2, Math.Min(attempt - 1, 62)), MaxRetryDelay.Ticks));
}
