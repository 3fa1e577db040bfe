using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Finds and deletes the rows of keys that have no data.</summary>
/// <param name="connections">The connections to the database.</param>
/// <param name="hasCollections">Whether the statements can read the tables of collections.</param>
internal sealed class PostgresEmptyKeys(PostgresConnections connections, bool hasCollections)
{
    /// <summary>The <c>case</c> keeps the planner from turning the search for collections into a join.</summary>
    private string IsEmpty => "case when state is null and reminders is null and wake is null "
        + $"then not {(hasCollections ? PostgresCollections.KeyHasAny : "false")} else false end";

    /// <inheritdoc cref="IStateDatabase.ReleaseAsync"/>
    /// <remarks>
    /// The statement skips locked rows, so it cannot deadlock with commits. The version excludes a concurrent commit that adds a
    /// collection, which the statement's snapshot would not show.
    /// </remarks>
    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) => connections.RunAsync(
        $"""
        {PostgresStatements.Unsynced}
        delete from mesh_state where ctid = any (array(
          select empty.ctid from unsynced, unnest($1, $2, $3, $4) as k(service, key, claim, version), lateral (
            select ctid from mesh_state s
             where s.service = k.service and s.key = k.key and s.claim = k.claim and s.version = k.version and {IsEmpty}
               for update skip locked) as empty))
        """,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Service);
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Key);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Claim);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Version);
        },
        _ => Task.FromResult(true));

    /// <inheritdoc cref="IStateDatabase.FindEmptyKeysAsync"/>
    public async Task<EmptyKeyPage> FindAsync(string service, string from) => EmptyKeyPage.Create(await connections.QueryAsync(
        $"select key, claim, version, {IsEmpty} from mesh_state s where service = $1 and key >= $2 order by key limit $3",
        [service, from, EmptyKeyPage.RowCount],
        row => (new KeyVersion(new(service, row.GetString(0)), row.GetInt64(1), row.GetInt64(2)), row.GetBoolean(3)))
        .ConfigureAwait(false));
}
