namespace Mesh.Storage;

/// <summary>
/// A period of stored replies, timed by a node's own monotonic clock. Replies are deleted when the period after theirs has passed, too, so
/// that setting a clock loses none.
/// </summary>
/// <param name="Number">Which one.</param>
/// <param name="Since">A timestamp of the node's clock: when it first saw this one.</param>
internal readonly record struct ReplyPeriod(long Number, long Since)
{
    /// <summary>How long each lasts at least, and so how long replies are kept.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromMinutes(5);

    /// <summary>Returns what a node knows after it has read the number.</summary>
    public static ReplyPeriod See(ReplyPeriod? before, long number, TimeProvider clock) =>
        before is { } known && known.Number == number ? known : new(number, clock.GetTimestamp());

    /// <summary>Whether the next one may begin.</summary>
    public bool HasPassed(TimeProvider clock) => clock.GetElapsedTime(Since) >= Length;
}
