namespace Mesh.Storage;

/// <summary>How a commit ended.</summary>
internal enum CommitOutcome
{
    /// <summary>All of it is stored, and survives a crash. The key's version is one more.</summary>
    Committed,

    /// <summary>
    /// Nothing is stored, because another node has claimed the key, its version differs, the request has a stored reply, or a consumed
    /// message is not there. Claim the key again.
    /// </summary>
    ClaimLost,

    /// <summary>Nothing is stored, and another try would end the same way: what was to be stored is too large, or not valid.</summary>
    Refused,

    /// <summary>Nothing is stored: the store could not be reached in time, or too many commits wait for it.</summary>
    Unavailable,

    /// <summary>
    /// The connection was cut while the commit was under way, and the store could not be asked in time whether it took place; or it is
    /// still under way, as while PostgreSQL waits for a standby. Claiming the key resolves the doubt.
    /// </summary>
    InDoubt,
}

/// <summary>How a commit ended, and why.</summary>
/// <param name="Outcome">How.</param>
/// <param name="Detail">Why it was not committed, for people.</param>
internal readonly record struct CommitResult(CommitOutcome Outcome, string? Detail = null);
