namespace Mesh.Storage;

/// <summary>How a commit ended.</summary>
internal enum CommitOutcome
{
    /// <summary>The whole commit is stored, and survives a crash. The key's version has increased by one.</summary>
    Committed,

    /// <summary>
    /// Nothing is stored, because another node has claimed the key, its version differs, the request has a stored reply, a consumed
    /// message is missing, or an added row has a conflict. Claim the key again.
    /// </summary>
    ClaimLost,

    /// <summary>Nothing is stored, because the data is too large or invalid. A retry would fail in the same way.</summary>
    Refused,

    /// <summary>Nothing is stored, because the store could not be reached in time, or too many commits are waiting.</summary>
    Unavailable,

    /// <summary>
    /// The outcome is unknown. Either the connection was lost during the commit and the outcome could not be read in time, or the commit is
    /// still running, for example while PostgreSQL waits for a standby. Claim the key to find out the outcome.
    /// </summary>
    InDoubt,
}

/// <summary>How a commit ended, and why.</summary>
/// <param name="Outcome">The outcome.</param>
/// <param name="Detail">A readable explanation of why the commit did not succeed.</param>
internal readonly record struct CommitResult(CommitOutcome Outcome, string? Detail = null)
{
    /// <summary>Whether the commit was not sent, because the mailbox of a receiver is full.</summary>
    public bool IsMailboxFull { get; init; }

    /// <summary>The keys that a take behind this commit has woken, and that need no notification; null for none.</summary>
    public IReadOnlySet<DurableKey>? WokenKeys { get; init; }

    /// <summary>
    /// The application's transaction was rolled back (<see cref="CommitOutcome.Unavailable"/>), for example after a deadlock, or its
    /// outcome is unknown (<see cref="CommitOutcome.InDoubt"/>). The store may be healthy, and running the method again can succeed.
    /// </summary>
    public bool HasLostTransaction { get; init; }

    /// <summary>With <see cref="CommitOutcome.Refused"/>: the method's own SQL is at fault, for example a deferred constraint.</summary>
    public Exception? MethodFailure { get; init; }
}
