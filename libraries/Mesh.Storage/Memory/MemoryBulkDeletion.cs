namespace Mesh.Storage.Memory;

/// <summary>Deletes many keys in the tables of a <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryBulkDeletion(MemoryDatabase database) : IBulkDeletion
{
    /// <inheritdoc/>
    public Task<IReadOnlyList<DeletionCandidate>> ReadAsync(string service, IReadOnlyList<string> keys) =>
        database.ReadAsync<IReadOnlyList<DeletionCandidate>>(
            tables => [.. keys.Select(key => Read(tables, new(service, key))).OfType<DeletionCandidate>()]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> DeleteAsync(IReadOnlyList<KeyVersion> keys) => database.RunAsync<IReadOnlyList<string>>(tables =>
    {
        var deleted = new List<string>();
        foreach (var key in keys)
        {
            if (tables.TryDelete(key) is { } rest)
            {
                tables = rest;
                deleted.Add(key.Key.Key);
            }
        }

        return (tables, deleted);
    });

    private static DeletionCandidate? Read(MemoryTables tables, DurableKey key) =>
        tables.Read(key) is { Stored.State: { Length: <= IBulkDeletion.MaxStateBytes } state } row
            ? new(new(key, row.Claim, row.Stored.Version), state, row.Stored.Reminders)
            : null;
}
