using System.Security.Cryptography;
using Mesh.Storage.Queries;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The indexes of services in PostgreSQL.</summary>
internal sealed class PostgresIndexTables(PostgresConnections connections) : IIndexTables
{
    /// <summary>
    /// Returns no row, and registers nothing, if the index would not be maintained. Otherwise, every retry would lock <c>mesh_state</c>.
    /// </summary>
    private const string Register = $"""
        with configured as materialized (select set_config('{PostgresIndexFunctions.LockTimeoutSetting}', $5, true))
        select mesh_register_index($1, $2, $3, $4) from configured
         where {PostgresIndexFunctions.AreUsable} and not {PostgresIndexFunctions.WouldNotRepairTriggers}
        """;

    private const string FindUntracked = $"select from mesh_index where {PostgresIndexFunctions.IsUntracked} limit 1";

    private const string List = """
        select id, service, member, encoding, scan_position, (select min(key) from mesh_index_backlog where index_id = i.id), used_at
          from mesh_index i where not dropped and $1 in ('', service) order by id
        """;

    /// <summary>
    /// Every writer of a key's index rows holds the lock of the key's row. So this statement never waits for a commit, and cannot
    /// deadlock with one. Returns the places of the keys that it could not lock.
    /// </summary>
    /// <remarks>
    /// It waits for the disk, because the scan must not advance past a batch that a crash has undone. The index's id comes from
    /// <c>locked</c>, or a plan for an empty backlog would read the whole backlog of the index.
    /// </remarks>
    private const string Write = """
        with results as materialized (
          select * from unnest($3, $4, $5, $6) with ordinality as r(key, hash, value, mark, n)
        ), locked as materialized (
          select r.*, s.is_current, $2 as index_id from results r, lateral (
            select coalesce(sha256(convert_to(state::text, 'UTF8')) = r.hash, false) as is_current
              from mesh_state where service = $1 and key = r.key for no key update skip locked) s
        ), indexed as (
          insert into mesh_index_entry as e select key, $2, value from locked where is_current and value is not null
               and (value <> '' or (select true from mesh_index_entry where key = locked.key and index_id = $2))
              on conflict (key, index_id) do update set value = excluded.value where e.value <> excluded.value
        ), unreadable as (
          insert into mesh_index_backlog select $2, key, txid_current() from locked where is_current and value is null on conflict do nothing
        ), done as (
          delete from mesh_index_backlog b using locked l
           where b.index_id = any (array[l.index_id]) and b.key = l.key and b.mark = l.mark and not (l.is_current and l.value is null)
        )
        select n from results r
         where case when n = any (array(select n from locked)) then false
                    else (select true from mesh_state where service = $1 and key = r.key) end
        """;

    private const string RemoveDropped = $"""
        {PostgresStatements.Unsynced}, chosen as materialized (
          select id from mesh_index where dropped order by id limit 1 for update skip locked
        ), entries as (
          delete from mesh_index_entry where ctid = any (array(
            select ctid from mesh_index_entry where index_id = (select id from chosen) and value is not null order by value limit 2000))
          returning 1
        ), backlog as (
          delete from mesh_index_backlog where ctid = any (array(
            select ctid from mesh_index_backlog where index_id = (select id from chosen) order by key limit 2000))
          returning 1
        ), finished as (
          delete from mesh_index where id = (select id from chosen) and not exists (select from entries) and not exists (select from backlog)
        )
        select exists (select from chosen) from unsynced
        """;

    private static readonly string ReadScan = ReadSources(
        "select key, state, null::bigint as mark from mesh_state where service = $1 and key >= $2 and state is not null order by key limit $3");

    private static readonly string ReadBacklog = ReadSources("""
        select key, (select state from mesh_state s where s.service = $1 and s.key = b.key) as state, mark
          from mesh_index_backlog b where index_id = $4 and key >= $2 order by key limit $3
        """);

    /// <inheritdoc/>
    public async Task RegisterAsync(string service, IReadOnlyList<IndexDefinition> indexes, DateTimeOffset now)
    {
        foreach (var (member, encoding) in indexes)
        {
            object[] values = [service, member, encoding, now.UtcDateTime, connections.TableLockTimeout.Setting];
            if (await connections.QueryAsync(Register, values, _ => true).ConfigureAwait(false) is [])
            {
                await DropUntrackedAsync().ConfigureAwait(false);
                throw NotTracked();
            }
        }

        // The node cannot be sure what the function has done, because a role that does not own the function cannot replace it.
        if (indexes.Count > 0 && (await DropUntrackedAsync().ConfigureAwait(false)).Contains(service))
        {
            throw NotTracked();
        }

        await connections.QueryAsync(
            "update mesh_index set dropped = true where service = $1 and not dropped and used_at <= $2",
            [service, (now - IndexStatus.DroppedAfter).UtcDateTime],
            _ => true).ConfigureAwait(false);
    }

    /// <summary>Drops the indexes that the triggers do not maintain, and returns their services.</summary>
    public async Task<List<string>> DropUntrackedAsync()
    {
        // Reading first lets a standby pass, because a standby refuses even an update that finds no row.
        var untracked = await connections.QueryAsync(FindUntracked, [], _ => true).ConfigureAwait(false);
        return untracked is []
            ? []
            : await connections.QueryAsync($"{PostgresIndexFunctions.DropUntracked} returning service", [], row => row.GetString(0))
                .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<IndexStatus>> ListAsync(string? service) => await connections.QueryAsync(
        List,
        [service ?? ""],
        row => new IndexStatus(
            row.GetInt32(0),
            row.GetString(1),
            new(row.GetString(2), row.GetString(3)),
            row.GetTextOrNull(4),
            row.GetTextOrNull(5),
            row.GetTime(6))).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<IndexSource>> ReadSourcesAsync(IndexStatus index, string from, int limit)
    {
        var rows = await connections.QueryAsync(
            index.ScanPosition is null ? ReadBacklog : ReadScan,
            index.ScanPosition is null ? [index.Service, from, limit, index.Id] : [index.Service, from, limit],
            row => row.IsDBNull(1) ? null : new IndexSource(row.GetString(0), row.GetBytesOrNull(1)!, row.IsDBNull(2) ? null : row.GetInt64(2)))
            .ConfigureAwait(false);
        return [.. rows.OfType<IndexSource>()];
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<IndexResult>> WriteAsync(IndexStatus index, IReadOnlyList<IndexResult> results) => await connections.QueryAsync(
        Write,
        [
            index.Service,
            (int)index.Id,
            results.Select(result => result.Source.Key).ToArray(),
            results.Select(result => SHA256.HashData(result.Source.State)).ToArray(),
            results.Select(result => result.Value).ToArray(),
            results.Select(result => result.Source.Mark).ToArray(),
        ],
        row => results[(int)row.GetInt64(0) - 1]).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<bool> AdvanceAsync(IndexStatus index, string? position) => (await connections.QueryAsync(
        $"{PostgresStatements.Unsynced} update mesh_index set scan_position = nullif($3, '') from unsynced where id = $1 and scan_position = $2 returning 1",
        [index.Id, index.ScanPosition!, position ?? ""],
        _ => true).ConfigureAwait(false)).Count > 0;

    /// <inheritdoc/>
    public async Task<bool> RemoveDroppedAsync() => (await connections.QueryAsync(RemoveDropped, [], row => row.GetBoolean(0)).ConfigureAwait(false))[0];

    /// <inheritdoc/>
    public async Task<KeyPage?> QueryAsync(QueryPlan plan, int limit, int maxBytes)
    {
        var sql = CreateSql(plan);
        var order = plan.Query.IsDescending ? "p.sort desc, p.key desc" : "p.sort, p.key";
        var text = $"""
            with ready as materialized (select {sql.IsComplete()} as is_complete, {PostgresStatements.FailsOnStandby})
            select is_complete, p.key, p.sort, {SqlCall.UpToBytes("p.state", order, sql.Add(maxBytes))} from ready left join lateral (
              select key, sort, (select state from mesh_state s where s.service = {sql.Add(plan.Query.Service)} and s.key = page.key) as state
                from ({sql.Page(limit + 1)}) page where is_complete offset 0) p on true
             order by {order}
            """;
        var rows = await RunAsync(text, sql, row => (IsComplete: row.GetBoolean(0), IsKey: !row.IsDBNull(1), Key: ReadKey(row))).ConfigureAwait(false);
        return rows[0].IsComplete ? KeyPage.Take(rows.Where(row => row.IsKey).Select(row => row.Key), limit, maxBytes) : null;

        FoundKey? ReadKey(NpgsqlDataReader row) => row.GetBytesOrNull(3) is { } state
            ? new(new(plan.Query.SortIndex is null ? [] : row.GetFieldValue<byte[]>(2), row.GetString(1)), state)
            : null;
    }

    /// <inheritdoc/>
    public async Task<long?> CountAsync(QueryPlan plan, long limit)
    {
        var sql = CreateSql(plan);
        var text = $"select case when {sql.IsComplete()} then ({sql.Count(limit)}) end, {PostgresStatements.FailsOnStandby}";
        return (await RunAsync(text, sql, row => row.IsDBNull(0) ? (long?)null : row.GetInt64(0)).ConfigureAwait(false))[0];
    }

    private static DatabaseException NotTracked() => new(
        DatabaseFault.NotReached,
        $"the functions or triggers that maintain indexes are missing, or belong to another schema. {PostgresFaults.ScriptAdvice}");

    private static QuerySql CreateSql(QueryPlan plan) => new(plan, firstParameter: 1, PostgresCollectionSchema.ValueIndexCollation);

    private static string ReadSources(string rows) =>
        $"select key, {SqlCall.UpToBytes("state", "key", $"{EntryRead.MaxPageBytes}")}, mark from ({rows}) sources order by key";

    /// <summary>A query that has reached the statement timeout is not retried, because it would take as long again.</summary>
    private async Task<List<T>> RunAsync<T>(string text, QuerySql sql, Func<NpgsqlDataReader, T> read)
    {
        try
        {
            return await connections.QueryAsync(text, sql.Parameters, read).ConfigureAwait(false);
        }
        catch (DatabaseException exception) when (exception.InnerException is PostgresException { SqlState: PostgresErrorCodes.QueryCanceled })
        {
            throw new DatabaseException(DatabaseFault.Refused, "the database stopped the query after 5 seconds", exception);
        }
    }
}
