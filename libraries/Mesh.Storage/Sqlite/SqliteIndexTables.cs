using Mesh.Storage.Queries;

namespace Mesh.Storage.Sqlite;

/// <summary>The indexes in an SQLite file.</summary>
/// <param name="writer">The connection that writes.</param>
/// <param name="queries">A connection for reads that may take long.</param>
internal sealed class SqliteIndexTables(SqliteSession writer, SqliteSession queries) : IIndexTables
{
    private const string SetValue =
        "insert into mesh_index_entry values ($1, $0, $2) on conflict do update set value = excluded.value where value <> excluded.value";

    /// <summary>Stores the index values of a commit, in the caller's transaction and after its state.</summary>
    public static void Write(SqliteSession session, DurableKey key, IReadOnlyList<IndexValue> values)
    {
        foreach (var (definition, value) in values)
        {
            if (FindId(session, key.Service, definition) is { } id)
            {
                WriteValue(session, id, key.Key, value);
                session.Execute("delete from mesh_index_backlog where index_id = $0 and key = $1", id, key.Key);
            }
        }
    }

    /// <inheritdoc/>
    public Task RegisterAsync(string service, IReadOnlyList<IndexDefinition> indexes, DateTimeOffset now) => writer.WriteAsync(isDurable: false, session =>
    {
        session.Execute(SqliteCollectionSchema.DropUntracked); // before new triggers hide that the old ones were missing
        foreach (var definition in indexes)
        {
            if (FindId(session, service, definition) is { } id)
            {
                session.Execute("update mesh_index set used_at = $1 where id = $0", id, now.ToUnixTimeMilliseconds());
                continue;
            }

            session.ExecuteOnce(SqliteCollectionSchema.CreateTriggers);
            session.Execute(
                "insert into mesh_index (service, member, encoding, used_at) values ($0, $1, $2, $3)",
                service, definition.Member, definition.Encoding, now.ToUnixTimeMilliseconds());
        }

        return session.Execute(
            "update mesh_index set dropped = 1 where service = $0 and not dropped and used_at <= $1",
            service, (now - IndexStatus.DroppedAfter).ToUnixTimeMilliseconds());
    });

    /// <inheritdoc/>
    public Task<IReadOnlyList<IndexStatus>> ListAsync(string? service) => queries.RunAsync<IReadOnlyList<IndexStatus>>(session => session.All(
        """
        select id, service, member, encoding, scan_position, (select min(key) from mesh_index_backlog where index_id = i.id), used_at
          from mesh_index i where not dropped and ($0 is null or service = $0) order by id
        """,
        row => new IndexStatus(
            row.GetInt64(0),
            row.GetString(1),
            new(row.GetString(2), row.GetString(3)),
            row.IsDBNull(4) ? null : row.GetString(4),
            row.IsDBNull(5) ? null : row.GetString(5),
            DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(6))),
        service));

    /// <inheritdoc/>
    public Task<IReadOnlyList<IndexSource>> ReadSourcesAsync(IndexStatus index, string from, int limit) =>
        queries.RunAsync<IReadOnlyList<IndexSource>>(session =>
        {
            var rows = index.ScanPosition is null
                ? session.Enumerate(
                    """
                    select b.key, s.state, b.mark from mesh_index_backlog b cross join mesh_state s
                     where b.index_id = $2 and b.key >= $1 and s.service = $0 and s.key = b.key order by b.key
                    """,
                    row => new IndexSource(row.GetString(0), SqliteStatements.Bytes(row, 1)!, row.GetInt64(2)),
                    index.Service, from, index.Id)
                : session.Enumerate(
                    "select key, state from mesh_state where service = $0 and key >= $1 and state is not null order by key",
                    row => new IndexSource(row.GetString(0), SqliteStatements.Bytes(row, 1)!, Mark: null),
                    index.Service, from);
            var bytes = 0;
            return [.. rows.Take(limit).TakeWhile(source => (bytes += source.State.Length) - source.State.Length < EntryRead.MaxPageBytes)];
        });

    /// <inheritdoc/>
    public Task<IReadOnlyList<IndexResult>> WriteAsync(IndexStatus index, IReadOnlyList<IndexResult> results) =>
        writer.WriteAsync<IReadOnlyList<IndexResult>>(isDurable: false, session =>
        {
            foreach (var ((key, state, mark), value) in results)
            {
                var isCurrent = session.First(
                    "select 1 from mesh_state where service = $0 and key = $1 and state = cast($2 as text)", _ => true, index.Service, key, state);
                if (isCurrent && value is null)
                {
                    session.Execute("insert into mesh_index_backlog values ($0, $1, random()) on conflict do nothing", index.Id, key);
                    continue;
                }

                if (isCurrent)
                {
                    WriteValue(session, index.Id, key, value!);
                }

                session.Execute("delete from mesh_index_backlog where index_id = $0 and key = $1 and mark = $2", index.Id, key, mark);
            }

            return [];
        });

    /// <inheritdoc/>
    public Task<bool> AdvanceAsync(IndexStatus index, string? position) => writer.WriteAsync(isDurable: false, session => session.Execute(
        "update mesh_index set scan_position = $2 where id = $0 and scan_position = $1", index.Id, index.ScanPosition, position) > 0);

    /// <inheritdoc/>
    public Task<bool> RemoveDroppedAsync() => writer.WriteAsync(isDurable: false, session =>
    {
        if (session.First("select id from mesh_index where dropped limit 1", row => (long?)row.GetInt64(0)) is not { } id)
        {
            return false;
        }

        var removed = session.Execute(
            """
            delete from mesh_index_entry
             where (key, index_id) in (select key, index_id from mesh_index_entry where index_id = $0 and value is not null limit 2000)
            """,
            id);
        removed += session.Execute(
            "delete from mesh_index_backlog where index_id = $0 and key in (select key from mesh_index_backlog where index_id = $0 limit 2000)", id);
        return removed > 0 || session.Execute("delete from mesh_index where id = $0", id) > 0;
    });

    /// <inheritdoc/>
    public Task<KeyPage?> QueryAsync(QueryPlan plan, int limit, int maxBytes) => queries.ReadAsync(session =>
    {
        if (!IsComplete(session, plan))
        {
            return null;
        }

        var sql = new QuerySql(plan, firstParameter: 0);
        var positions = session.All(
            sql.Page(limit + 1),
            row => new QueryPosition(plan.Query.SortIndex is null ? [] : SqliteStatements.Bytes(row, 1)!, row.GetString(0)),
            [.. sql.Parameters]);
        var keys = positions.Select(position =>
            new FoundKey(position, SqliteStatements.Read(session, new(plan.Query.Service, position.Key))!.Stored.State!));
        return KeyPage.Take(keys, limit, maxBytes);
    });

    /// <inheritdoc/>
    public Task<long?> CountAsync(QueryPlan plan, long limit) => queries.ReadAsync(session =>
    {
        var sql = new QuerySql(plan, firstParameter: 0);
        return IsComplete(session, plan) ? session.First(sql.Count(limit), row => (long?)row.GetInt64(0), [.. sql.Parameters]) : null;
    });

    private static bool IsComplete(SqliteSession session, QueryPlan plan)
    {
        var sql = new QuerySql(plan, firstParameter: 0);
        return session.First($"select {sql.IsComplete()}", row => row.GetBoolean(0), [.. sql.Parameters]);
    }

    private static void WriteValue(SqliteSession session, long index, string key, byte[] value)
    {
        if (value.Length == 0)
        {
            session.Execute("delete from mesh_index_entry where index_id = $0 and key = $1", index, key);
        }
        else
        {
            session.Execute(SetValue, index, key, value);
        }
    }

    private static long? FindId(SqliteSession session, string service, IndexDefinition definition) => session.First(
        "select id from mesh_index where service = $0 and member = $1 and encoding = $2 and not dropped",
        row => (long?)row.GetInt64(0), service, definition.Member, definition.Encoding);
}
