using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Deletes many keys in PostgreSQL. The trigger of <c>mesh_state</c> deletes their index values.</summary>
internal sealed class PostgresBulkDeletion(PostgresConnections connections) : IBulkDeletion
{
    /// <summary>The <c>limit</c> keeps the planner from joining the array with a scan of the whole service.</summary>
    private const string Read = """
        select k.key, s.claim, s.version, s.state, s.reminders from unnest($2) as k(key), lateral (
          select claim, version, state, reminders from mesh_state where service = $1 and key = k.key limit 1) as s
         where octet_length(s.state::text) <= $3
        """;

    /// <remarks>
    /// The statement skips locked rows, so it cannot deadlock with commits. The version excludes a concurrent commit that changes a
    /// collection. A message that the snapshot does not show arrives after the deletion. Large collections are left to the cleanup.
    /// </remarks>
    private static readonly string Delete = $"""
        with gone as (
          delete from mesh_state where ctid = any (array(
            select unchanged.ctid from unnest($1, $2, $3, $4) as k(service, key, claim, version), lateral (
              select ctid from mesh_state s
               where s.service = k.service and s.key = k.key and s.claim = k.claim and s.version = k.version
                 for update skip locked) as unchanged
             where ({RowSql.SelectAll("1", "service = k.service and key = k.key")} limit 1) is null))
          returning service, key
        ), collections as (
          delete from mesh_collection c using gone g where c.service = any (array[g.service]) and c.key = g.key returning c.id, c.size
        ), entries as (
          delete from mesh_entry where collection = any (array(select id from collections where size <= 16))
        ), cleared as (
          insert into mesh_cleared select id from collections where size > 16
        )
        select key from gone
        """;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<DeletionCandidate>> ReadAsync(string service, IReadOnlyList<string> keys) =>
        await connections.QueryAsync(
            Read,
            [service, keys.ToArray(), IBulkDeletion.MaxStateBytes],
            row => new DeletionCandidate(
                new(new(service, row.GetString(0)), row.GetInt64(1), row.GetInt64(2)),
                row.GetFieldValue<byte[]>(3),
                row.IsDBNull(4) ? null : row.GetFieldValue<byte[]>(4))).ConfigureAwait(false);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> DeleteAsync(IReadOnlyList<KeyVersion> keys) => connections.RunAsync<IReadOnlyList<string>>(
        Delete,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Service);
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Key);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Claim);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Version);
        },
        async rows =>
        {
            var deleted = new List<string>();
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                deleted.Add(rows.GetString(0));
            }

            return deleted;
        });
}
