namespace Mesh.Storage;

/// <summary>Deletes many keys of one service without claiming them. Each method is one attempt.</summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IBulkDeletion
{
    /// <summary>The largest state that <see cref="ReadAsync"/> returns, which bounds the size of its result.</summary>
    const int MaxStateBytes = 32 * 1024;

    /// <summary>Reads the rows of those keys that have a state of at most <see cref="MaxStateBytes"/>.</summary>
    Task<IReadOnlyList<DeletionCandidate>> ReadAsync(string service, IReadOnlyList<string> keys);

    /// <summary>
    /// Deletes keys with their collections and index values, in one transaction, and returns the deleted keys. A key stays if its claim or
    /// its version has changed, or if it has a message, including a postponed or parked message. The method may skip a locked row.
    /// </summary>
    Task<IReadOnlyList<string>> DeleteAsync(IReadOnlyList<KeyVersion> keys);
}

/// <summary>A key's row, as <see cref="IBulkDeletion.ReadAsync"/> has found it.</summary>
/// <param name="Version">The key, its claim and its version.</param>
/// <param name="State">The state as JSON in UTF-8.</param>
/// <param name="Reminders">The reminders as JSON in UTF-8; null if there are none.</param>
internal sealed record DeletionCandidate(KeyVersion Version, byte[] State, byte[]? Reminders);
