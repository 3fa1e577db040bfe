namespace Mesh.Contracts;

/// <summary>The limits of <see cref="MeshException.RetryLater"/>, and its form in a reply. Pure.</summary>
/// <remarks>A wire format: a rejection as overloaded whose detail begins with the code.</remarks>
internal static class RetryLaterRules
{
    public const string Code = "retry-later";

    public static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan MaxDelay = TimeSpan.FromDays(30);

    /// <summary>Afterward, each try counts as a failure, so that no work is postponed forever without an error.</summary>
    public static readonly TimeSpan FreeTime = TimeSpan.FromHours(24);

    private const string DetailPrefix = Code + ": ";

    public static TimeSpan Clamp(TimeSpan delay) => TimeSpan.FromTicks(Math.Clamp(delay.Ticks, MinDelay.Ticks, MaxDelay.Ticks));

    /// <summary>Returns whether work can be postponed without using an attempt, given the time since its first postponement.</summary>
    public static bool IsFree(TimeSpan postponedFor) => postponedFor < FreeTime;

    /// <summary>Returns the delay after a try that counts. A short delay that the work has named must not use up the attempts early.</summary>
    public static TimeSpan GetCountedDelay(TimeSpan? named, TimeSpan backoff) => named > backoff ? named.Value : backoff;

    /// <summary>
    /// Returns the request for a later try that <c>Wait</c>, <c>Result</c> or <c>Parallel</c> has wrapped; otherwise the exception itself.
    /// Of several requests, the longest delay counts. Any other exception beside them makes the whole a failure.
    /// </summary>
    public static Exception Unwrap(Exception exception)
    {
        if (exception is not AggregateException aggregate || aggregate.IsTooDeep())
        {
            return exception;
        }

        var inner = aggregate.InnerExceptions.Select(Unwrap).ToList();
        return inner.Count > 0 && inner.TrueForAll(one => one is MeshException { RetryLaterDelay: not null })
            ? inner.Cast<MeshException>().MaxBy(later => later.RetryLaterDelay)!
            : exception;
    }

    public static string ToDetail(MeshException exception) => DetailPrefix + exception.ReadMessage();

    /// <summary>Returns the reason that the method has given; null for any other reply.</summary>
    /// <remarks>The outcome is unknown if an earlier attempt of the request may have run, as for each call that a message makes.</remarks>
    public static string? FindReason(Outcome? outcome, Reason reason, string? detail) =>
        outcome is Outcome.Rejected or Outcome.Unknown && reason == Reason.Overloaded
        && detail?.StartsWith(DetailPrefix, StringComparison.Ordinal) == true
            ? detail[DetailPrefix.Length..]
            : null;
}
