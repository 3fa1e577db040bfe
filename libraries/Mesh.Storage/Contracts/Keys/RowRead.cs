namespace Mesh.Storage;

/// <summary>The result of reading a key's row for a caller on any node.</summary>
/// <param name="Outcome">Whether the row can answer the read.</param>
/// <param name="Stored">The last committed state; null unless the outcome is <see cref="RowReadOutcome.Read"/>.</param>
internal readonly record struct RowRead(RowReadOutcome Outcome, StoredState? Stored = null)
{
    /// <summary>The maximum size of a row's state and reminders. Parsing a larger row for each read costs more than asking the owner.</summary>
    public const int MaxBytes = 4_096;

    /// <summary>Returns the result for a row that a database has read whole; null stands for a missing row.</summary>
    public static RowRead From(StoredState? stored) => (stored?.State?.Length ?? 0) + (stored?.Reminders?.Length ?? 0) > MaxBytes
        ? new(RowReadOutcome.TooLarge)
        : new(RowReadOutcome.Read, stored ?? StoredState.None);
}

/// <summary>Whether a key's row has answered a read.</summary>
internal enum RowReadOutcome
{
    Read,

    /// <summary>The row is larger than <see cref="RowRead.MaxBytes"/>.</summary>
    TooLarge,

    /// <summary>Commits wait for a synchronous standby, so a visible row may still be lost in a failover.</summary>
    SynchronousStandby,

    /// <summary>This version of the service cannot read the row.</summary>
    Unreadable,

    /// <summary>The database has not answered in time.</summary>
    Unavailable,
}
