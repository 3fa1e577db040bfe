
namespace Mesh.Storage.Sqlite;

/// <summary>Deletes many keys in an SQLite file. The trigger of <c>mesh_state</c> deletes their index values.</summary>
internal sealed class SqliteBulkDeletion(SqliteSession writer, SqliteSession reader) : IBulkDeletion
{
    private static readonly string Delete = $"""
        delete from mesh_state where service = $0 and key = $1 and claim = $2 and version = $3
           and not exists ({RowSql.SelectAll("1", "service = $0 and key = $1")})
        """;

    /// <inheritdoc/>
    public Task<IReadOnlyList<DeletionCandidate>> ReadAsync(string service, IReadOnlyList<string> keys) =>
        reader.ReadAsync<IReadOnlyList<DeletionCandidate>>(
            session => [.. keys.Select(key => Read(session, new(service, key))).OfType<DeletionCandidate>()]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> DeleteAsync(IReadOnlyList<KeyVersion> keys) => writer.WriteAsync<IReadOnlyList<string>>(
        isDurable: true,
        session =>
        {
            var deleted = new List<string>();
            foreach (var (key, claim, version) in keys)
            {
                if (session.Execute(Delete, key.Service, key.Key, claim, version) > 0)
                {
                    SqliteCollections.Clear(session, key, name: null);
                    deleted.Add(key.Key);
                }
            }

            return deleted;
        });

    private static DeletionCandidate? Read(SqliteSession session, DurableKey key) =>
        SqliteStatements.Read(session, key) is { Stored.State: { Length: <= IBulkDeletion.MaxStateBytes } state } row
            ? new(new(key, row.Claim, row.Stored.Version), state, row.Stored.Reminders)
            : null;
}
