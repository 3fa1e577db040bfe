namespace Mesh.FailureDetection;

/// <summary>
/// Decides whether the thread pool is starved: it has delayed all new work by more than 0.5 s for 2 s. The pool has recovered after 5 s
/// without such a delay. Pure.
/// </summary>
/// <remarks>
/// The time is counted in checks, and not read from a clock. A pause of the whole process, such as a garbage collection, also stops the
/// checks, so it is not mistaken for starvation.
/// </remarks>
internal readonly record struct PoolHealth
{
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private const int ChecksUntilLate = 2;
    private const int ChecksUntilStarved = 8;
    private const int ChecksUntilRecovered = 20;

    /// <summary>Whether the pool has been starved, and has not recovered yet.</summary>
    public bool IsStarved { get; private init; }

    /// <summary>Whether the pool could take the work of another replica.</summary>
    public bool IsHealthy => !IsStarved && ChecksSincePrompt < ChecksUntilLate;

    /// <summary>The time since the pool last ran a probe promptly.</summary>
    public TimeSpan LateFor => CheckInterval * ChecksSincePrompt;

    /// <summary>How long the pool has been starved without a break; null if it has recently run a probe promptly.</summary>
    public TimeSpan? StarvedFor => ChecksSincePrompt >= ChecksUntilStarved ? CheckInterval * (ChecksSincePrompt - ChecksUntilStarved) : null;

    private long ChecksOfProbe { get; init; }

    private long ChecksSincePrompt { get; init; }

    private long ChecksSinceLate { get; init; }

    /// <summary>Returns the state after one more check.</summary>
    /// <param name="hasProbeRun">Whether the pool has run the waiting probe. The caller then queues the next probe.</param>
    public PoolHealth Check(bool hasProbeRun)
    {
        var isPrompt = hasProbeRun && ChecksOfProbe < ChecksUntilLate;
        var sincePrompt = isPrompt ? 0 : ChecksSincePrompt + 1;
        var sinceLate = sincePrompt >= ChecksUntilLate ? 0 : ChecksSinceLate + 1;
        return new()
        {
            ChecksOfProbe = hasProbeRun ? 0 : ChecksOfProbe + 1,
            ChecksSincePrompt = sincePrompt,
            ChecksSinceLate = sinceLate,
            IsStarved = sincePrompt >= ChecksUntilStarved || (IsStarved && sinceLate < ChecksUntilRecovered),
        };
    }
}
