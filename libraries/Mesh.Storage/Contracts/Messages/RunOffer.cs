namespace Mesh.Storage;

/// <summary>A node's offer to run a message as soon as its insert has committed. The insert then does the work of a take.</summary>
/// <remarks>The offer holds a slot, so exactly one of its two actions must be called.</remarks>
/// <param name="OnCommitted">Called with the row as it was before its mark; null if the insert has marked no row.</param>
/// <param name="OnUnknown">Called if the answer is lost, so that the marked row may exist, or may still arrive.</param>
internal sealed record RunOffer(Action<StoredMessage?> OnCommitted, Action OnUnknown)
{
    /// <summary>For a job, the end of its lease.</summary>
    public DateTimeOffset? LeaseUntil { get; init; }

    /// <summary>For a key's message, the claim that the key must have.</summary>
    public long? Claim { get; init; }

    /// <summary>For a key's message, the time at which nothing else of the key may be due.</summary>
    public DateTimeOffset? TakenAt { get; init; }
}
