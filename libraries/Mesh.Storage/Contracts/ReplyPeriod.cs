namespace Mesh.Storage;

/// <summary>
/// The period in which replies are stored, as a node sees it pass by its own monotonic clock. Replies go when the one after theirs has passed, too: so
/// no clock that is set loses any.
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
