namespace Mesh.Storage;

/// <summary>
/// A period of stored replies. A reply is deleted only after its own period and the next period have both ended. Each node times the period
/// with its monotonic clock, so that a change of the wall clock deletes no reply early.
/// </summary>
/// <param name="Number">The number of the period.</param>
/// <param name="Since">The timestamp of the node's clock at which the node first saw this period.</param>
internal readonly record struct ReplyPeriod(long Number, long Since)
{
    /// <summary>The minimum length of a period, and therefore the minimum time for which replies are kept.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromMinutes(5);

    /// <summary>Returns the period for a number that the node has read. The timing starts again if the number has changed.</summary>
    public static ReplyPeriod See(ReplyPeriod? before, long number, TimeProvider clock) =>
        before is { } known && known.Number == number ? known : new(number, clock.GetTimestamp());

    /// <summary>Returns whether the next period may begin.</summary>
    public bool HasPassed(TimeProvider clock) => clock.GetElapsedTime(Since) >= Length;
}
