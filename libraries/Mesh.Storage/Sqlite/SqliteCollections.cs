namespace Mesh.Storage.Sqlite;

/// <summary>The collections in an SQLite file.</summary>
internal sealed class SqliteCollections(SqliteSession writer, SqliteSession reader) : ICollectionTables
{
    /// <summary>Whether the key of the row <c>s</c> has a collection.</summary>
    public const string KeyHasAny = "exists (select 1 from mesh_collection c where c.service = s.service and c.key = s.key)";

    private const int RemovalBatch = 2_000;
    private const string CollectionId = "(select id from mesh_collection where service = $0 and key = $1 and name = $2)";

    /// <summary>Stores the changes of a commit, in the caller's transaction.</summary>
    public static void Write(SqliteSession session, DurableKey key, CollectionWrites writes)
    {
        if (writes.ClearsAll)
        {
            Clear(session, key, name: null);
        }

        foreach (var write in writes.Collections)
        {
            if (write.IsCleared)
            {
                Clear(session, key, write.Name);
            }

            Write(session, key, write.Name, write.Entries);
        }
    }

    /// <summary>Stores entries, and returns by how many entries the collection has grown.</summary>
    public static long Write(SqliteSession session, DurableKey key, string name, IReadOnlyList<EntryWrite> entries)
    {
        var id = session.First($"select coalesce({CollectionId}, 0)", row => row.GetInt64(0), key.Service, key.Key, name);
        if (id == 0)
        {
            id = session.First(
                "insert into mesh_collection (service, key, name, size) values ($0, $1, $2, 0) returning id",
                row => row.GetInt64(0), key.Service, key.Key, name);
        }

        var growth = 0L;
        foreach (var (entry, value) in entries)
        {
            growth -= session.Execute("delete from mesh_entry where collection = $0 and entry = $1", id, entry);
            growth += value is null ? 0 : session.Execute("insert into mesh_entry values ($0, $1, cast($2 as text))", id, entry, value);
        }

        session.Execute("update mesh_collection set size = size + $1 where id = $0", id, growth);
        session.Execute("delete from mesh_collection where id = $0 and size = 0", id);
        return growth;
    }

    /// <summary>Clears one collection of a key, or all with null. Returns whether there was any.</summary>
    public static bool Clear(SqliteSession session, DurableKey key, string? name)
    {
        const string Selected = "from mesh_collection where service = $0 and key = $1 and ($2 is null or name = $2)";
        session.Execute($"insert into mesh_cleared select id {Selected}", key.Service, key.Key, name);
        return session.Execute($"delete {Selected}", key.Service, key.Key, name) > 0;
    }

    /// <inheritdoc/>
    public Task<EntryPage> ReadAsync(EntryRead read) => reader.ReadAsync(session =>
    {
        var (key, range) = (read.Key, read.Range);
        var entries = session.Enumerate(
            $"select entry, value from mesh_entry where collection = {CollectionId} and entry >= $3 and entry < coalesce($4, x'') "
            + $"order by entry {(read.IsDescending ? "desc" : "")}", // a blob follows all text
            row => (StoredEntry?)new(row.GetString(0), SqliteStatements.Bytes(row, 1)!),
            key.Service, key.Key, read.Collection, range.From, range.To);
        return EntryPage.Take(ReadVersion(session, key), entries, read.Limit);
    });

    /// <inheritdoc/>
    public Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded) => reader.ReadAsync(session =>
    {
        var size = session.First($"select size from mesh_collection where id = {CollectionId}", row => row.GetInt64(0), key.Service, key.Key, collection);
        var existing = excluded.Count(entry => session.First(
            $"select 1 from mesh_entry where collection = {CollectionId} and entry = $3", _ => true, key.Service, key.Key, collection, entry));
        return new EntryCount(ReadVersion(session, key), size - existing);
    });

    /// <inheritdoc/>
    public Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key) => reader.RunAsync<IReadOnlyList<CollectionSize>>(session => session.All(
        "select name, size from mesh_collection where service = $0 and key = $1 order by name",
        row => new CollectionSize(row.GetString(0), row.GetInt64(1)),
        key.Service, key.Key));

    /// <inheritdoc/>
    public async Task<bool> RemoveClearedAsync()
    {
        var ids = await reader.RunAsync(session => session.All("select id from mesh_cleared limit 200", row => row.GetInt64(0))).ConfigureAwait(false);
        return ids.Count > 0 && await writer.WriteAsync(isDurable: false, session =>
        {
            var left = RemovalBatch;
            foreach (var id in ids)
            {
                left -= session.Execute("delete from mesh_entry where rowid in (select rowid from mesh_entry where collection = $0 limit $1)", id, left);
                if (left == 0)
                {
                    break;
                }

                session.Execute("delete from mesh_cleared where id = $0", id);
            }

            return true;
        }).ConfigureAwait(false);
    }

    private static RowVersion ReadVersion(SqliteSession session, DurableKey key) => session.First(
        "select claim, version from mesh_state where service = $0 and key = $1",
        row => new RowVersion(row.GetInt64(0), row.GetInt64(1)),
        key.Service, key.Key);
}
