namespace Mesh.Storage;

/// <summary>A node's offer to run a message as soon as its insert has committed. The insert then does the work of a take.</summary>
/// <remarks>The offer holds a slot, so exactly one of its two actions must be called.</remarks>
/// <param name="Mark">What the insert writes into the row.</param>
/// <param name="OnCommitted">Called with the row as it was before its mark; null if the insert has marked no row.</param>
/// <param name="OnUnknown">Called if the answer is lost, so that the marked row may exist, or may still arrive.</param>
internal sealed record RunOffer(RunMark Mark, Action<StoredMessage?> OnCommitted, Action OnUnknown);

/// <summary>Shows that a node has taken a row.</summary>
internal abstract record RunMark
{
    /// <summary>The mark of a job.</summary>
    /// <param name="Until">The end of the lease.</param>
    public sealed record Lease(DateTimeOffset Until) : RunMark;

    /// <summary>The mark of a key's message.</summary>
    /// <param name="Claim">The claim that the key must have.</param>
    /// <param name="At">The time at which nothing else of the key may be due.</param>
    public sealed record Take(long Claim, DateTimeOffset At) : RunMark;
}
