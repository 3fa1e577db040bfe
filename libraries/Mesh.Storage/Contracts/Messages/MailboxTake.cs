namespace Mesh.Storage;

/// <summary>A read of a mailbox that is sent behind a claim or a commit.</summary>
/// <param name="Key">The key.</param>
/// <param name="Claim">The claim that the key must have.</param>
/// <param name="Limit">The maximum number of messages.</param>
/// <param name="End">
/// A brief action that the store calls exactly once, before it reports the claim or commit. An empty batch does not prove an empty mailbox,
/// because the take may have failed or skipped the key.
/// </param>
internal sealed record MailboxTake(DurableKey Key, long Claim, int Limit, Action<IReadOnlyList<StoredMessage>> End)
{
    /// <summary>Whether a batch with messages starts a mailbox turn, so that the key needs no notification.</summary>
    public bool WakesKey { get; init; }

    /// <inheritdoc cref="MailboxRead.SkipsJobs"/>
    public bool SkipsJobs { get; init; }

    /// <summary>Called before <see cref="End"/> with the ID of a message that an insert without an answer may have marked.</summary>
    public Action<Guid>? OnUnknownMark { get; init; }
}

/// <summary>A read of a mailbox.</summary>
/// <param name="Key">The key.</param>
/// <param name="Limit">The maximum number of messages.</param>
/// <param name="SkipsJobs">Whether the read ignores the key's job, because workers run the jobs of its service.</param>
internal readonly record struct MailboxRead(DurableKey Key, int Limit, bool SkipsJobs = false);

/// <summary>Called just before a key's claim or commit is sent. Returns the take of the key's own mailbox, or null.</summary>
internal delegate MailboxTake? TakeOffer(long claim);
