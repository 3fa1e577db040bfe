namespace Mesh.Storage;

/// <summary>Asks for the rows of a key that its admission needs. See <see cref="IJobTables.ListAsync"/>.</summary>
/// <param name="Key">The key.</param>
/// <param name="DueBy">Also lists the scheduled messages that are due by this time; null for none.</param>
internal readonly record struct RowListing(DurableKey Key, DateTimeOffset? DueBy = null)
{
    public const int MaxNew = 1_000;
    public const int MaxDue = MailboxBatch.MaxLimit;
}

/// <summary>Changes of the rows of one key, which are stored together or not at all.</summary>
/// <param name="Key">The key.</param>
/// <param name="Changes">At most one change for each row.</param>
/// <param name="Record">Replaces the record of the key's job; null to store none.</param>
internal sealed record Admission(DurableKey Key, IReadOnlyList<AdmissionChange> Changes, JobRecord? Record);

/// <summary>A change that applies only while its row exists, has the expected state, and is new or has no lease.</summary>
/// <param name="Row">The row.</param>
/// <param name="Expected">The state in which the row was listed.</param>
/// <param name="Update">The new columns; null deletes the row.</param>
internal readonly record struct AdmissionChange(MessageName Row, WorkState Expected, RowUpdate? Update)
{
    /// <summary>Whether the row gets a new number, and so joins the end of its mailbox. Such rows are numbered in the order of the list.</summary>
    public bool MovesToEnd { get; init; }
}
