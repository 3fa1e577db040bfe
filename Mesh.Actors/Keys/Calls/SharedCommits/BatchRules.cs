namespace Mesh.Keys;

/// <summary>The limits of a batch of calls that share one commit. Pure.</summary>
internal static class BatchRules
{
    public const int MaxCalls = 256;

    /// <summary>The size of messages, entries and replies at which a batch takes no further call.</summary>
    public const int MaxBytes = 262_144;

    /// <summary>The commit starts this long after the first method has ended, even if a later method is still running.</summary>
    public static readonly TimeSpan MaxTime = TimeSpan.FromMilliseconds(20);

    /// <summary>The remaining time below which a call is about to time out.</summary>
    public static readonly TimeSpan ShortTime = TimeSpan.FromMilliseconds(250);

    public static bool IsFull(int calls, long bytes) => calls >= MaxCalls || bytes >= MaxBytes;

    /// <summary>Returns whether calls may share a commit, given the minimum and the maximum time that any of them has left.</summary>
    /// <remarks>
    /// The commit is abandoned at the earliest deadline. A call that is about to time out would therefore fail calls that have time. Calls
    /// that are all late still share, because an overloaded key could otherwise never catch up.
    /// </remarks>
    public static bool AllowsDeadlines(TimeSpan minTimeLeft, TimeSpan maxTimeLeft) =>
        minTimeLeft >= ShortTime || maxTimeLeft - minTimeLeft <= ShortTime;
}

/// <summary>
/// The calls that a busy key expects right after a shared commit, because many callers send a call as soon as they have an answer.
/// </summary>
/// <remarks>
/// Without this, the first caller to return would start a commit that the others just miss, and the callers would stay split into groups
/// that take turns. The wait is a fraction of a commit, and a key without a recent batch never waits.
/// </remarks>
/// <param name="Count">How many calls the next batch may get.</param>
/// <param name="Until">The monotonic time at which the key stops waiting for them.</param>
internal sealed record ExpectedCalls(int Count, TimeSpan Until)
{
    /// <summary>
    /// The minimum number of answered calls after which more calls are expected. A few calls can coincide by chance, and their callers do
    /// not return to the same key.
    /// </summary>
    private const int MinAnswered = 4;

    private static readonly TimeSpan MaxWait = TimeSpan.FromMilliseconds(1);

    /// <summary>Returns the calls that are expected after a commit; null for none.</summary>
    /// <param name="answered">The number of calls that the commit has answered.</param>
    /// <param name="waiting">The number of calls that were in the queue when the commit ended.</param>
    /// <param name="commitTime">The duration of the commit.</param>
    /// <param name="now">The monotonic time.</param>
    public static ExpectedCalls? After(int answered, int waiting, TimeSpan commitTime, TimeSpan now) => answered < MinAnswered
        ? null
        : new(answered + waiting, now + (commitTime / 4 < MaxWait ? commitTime / 4 : MaxWait));

    public bool IsDue(TimeSpan now) => now < Until;
}
