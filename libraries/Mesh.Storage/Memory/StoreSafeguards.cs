namespace Mesh.Storage;

/// <summary>
/// The checks that keep a key's commits correct. A simulation switches off one of them in the in-memory database, to prove that the
/// simulation then fails. The SQL databases always apply all checks, except the two for the application's tables.
/// </summary>
internal sealed record StoreSafeguards
{
    /// <summary>All of them on, as outside of tests.</summary>
    public static StoreSafeguards All { get; } = new();

    /// <summary>Only the holder of a key's latest claim may write it.</summary>
    public bool Claim { get; init; } = true;

    /// <summary>A commit follows the one that its state was read from, and takes place once.</summary>
    public bool Version { get; init; } = true;

    /// <summary>A request whose reply is stored changes nothing more.</summary>
    public bool Replies { get; init; } = true;

    /// <summary>What a commit changes is stored in one transaction.</summary>
    public bool OneTransaction { get; init; } = true;

    /// <summary>A message is identified by its receiver and its id, not by its number alone, which may be reused.</summary>
    public bool MessageIds { get; init; } = true;

    /// <summary>The calls of a message or a reminder get their first replies again for as long as it exists.</summary>
    public bool KeptAnswers { get; init; } = true;

    /// <summary>Messages are returned in the order in which they were sent.</summary>
    public bool Order { get; init; } = true;

    /// <summary>A take behind a commit has its own transaction, so that the commit still waits for the disk.</summary>
    public bool SeparateTakes { get; init; } = true;

    /// <summary>The entries of collections and the values of indexes are stored in the same transaction as the state.</summary>
    public bool RowsInCommit { get; init; } = true;

    /// <summary>A change of state without a value for a registered index adds its key to that index's backlog.</summary>
    public bool IndexBacklog { get; init; } = true;

    /// <summary>An index that is being built gets a value only if the key still has the state from which the value was computed.</summary>
    public bool IndexComparesState { get; init; } = true;

    /// <summary>A query is answered only if its indexes are complete.</summary>
    public bool CompleteIndexes { get; init; } = true;

    /// <summary>A commit that has lost its claim also rolls back the changes to the application's tables.</summary>
    public bool TableGuard { get; init; } = true;

    /// <summary>A commit that includes the application's tables is never sent again after a lost connection.</summary>
    public bool TableCommitsSentOnce { get; init; } = true;
}
