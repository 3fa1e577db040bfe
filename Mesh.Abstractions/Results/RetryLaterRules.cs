namespace Mesh.Contracts;

/// <summary>The limits of <see cref="MeshException.RetryLater"/>, and its form in a reply. Pure.</summary>
/// <remarks>A wire format: a rejection as overloaded whose detail begins with the code. Releases up to 1.6 see an overload.</remarks>
internal static class RetryLaterRules
{
    public const string Code = "retry-later";

    public static readonly TimeSpan MinDelay = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan MaxDelay = TimeSpan.FromDays(30);

    private const string DetailPrefix = Code + ": ";

    /// <summary>Afterward, each try counts as a failure, so that no work is postponed forever without an error.</summary>
    private static readonly TimeSpan FreeTime = TimeSpan.FromHours(24);

    public static TimeSpan Clamp(TimeSpan delay) => TimeSpan.FromTicks(Math.Clamp(delay.Ticks, MinDelay.Ticks, MaxDelay.Ticks));

    /// <summary>Returns whether work of an age can be postponed without using an attempt. An unknown age counts as too old.</summary>
    public static bool IsFree(TimeSpan? age) => age < FreeTime;

    public static string ToDetail(MeshException exception) => DetailPrefix + exception.Message;

    /// <summary>Returns the reason that the method has given; null for any other reply.</summary>
    /// <remarks>The outcome is unknown if an earlier attempt of the request may have run, as for each call that a message makes.</remarks>
    public static string? FindReason(Outcome? outcome, Reason reason, string? detail) =>
        outcome is Outcome.Rejected or Outcome.Unknown && reason == Reason.Overloaded
        && detail?.StartsWith(DetailPrefix, StringComparison.Ordinal) == true
            ? detail[DetailPrefix.Length..]
            : null;
}
