using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Runs a statement, and returns what each of its rows gives.</summary>
internal delegate Task<List<T>> SqlQuery<T>(string sql, IReadOnlyList<object> values, Func<NpgsqlDataReader, T> read);

/// <summary>The collections in PostgreSQL.</summary>
internal sealed class PostgresCollections(PostgresConnections connections) : ICollectionTables
{
    /// <summary>Whether the key of the row <c>s</c> has a collection.</summary>
    public const string KeyHasAny = "exists (select from mesh_collection c where c.service = any (array[s.service]) and c.key = s.key)";

    private const string Version = "(select array[claim, version] from mesh_state where service = $1 and key = $2)";
    private const string Collection = "from mesh_collection where service = $1 and key = $2 and name = $3";

    private const string Count = $"""
        select {Version}, coalesce((select size {Collection}), 0)
               - (select count(distinct (select entry from mesh_entry where collection = (select id {Collection}) and entry = excluded))
                    from unnest($4) as excluded),
               {PostgresStatements.FailsOnStandby}
        """;

    /// <summary>Several nodes can run this at the same time, each for other collections. A lost deletion is simply repeated.</summary>
    private const string RemoveCleared = $"""
        {PostgresStatements.Unsynced}, chosen as materialized (
          select id from mesh_cleared order by id limit 200 for update skip locked
        ), removed as (
          delete from mesh_entry where ctid = any (array(
            select e.ctid from chosen c, lateral (select ctid from mesh_entry where collection = c.id order by entry limit 2000) e limit 2000))
          returning 1
        ), finished as (
          delete from mesh_cleared d where id = any (array(select id from chosen))
             and ((select count(*) from removed) < 2000 or not exists (select from mesh_entry where collection = any (array[d.id])))
        )
        select exists (select from chosen) from unsynced
        """;

    /// <summary>The statements that read a page, by direction and by whether the range has an upper bound.</summary>
    private static readonly string[] Reads = [Read("", false), Read("", true), Read(" desc", false), Read(" desc", true)];

    /// <summary>Reads a page with any connection.</summary>
    public static async Task<EntryPage> ReadAsync(EntryRead read, SqlQuery<(RowVersion Version, string? Key, byte[]? Value)> query)
    {
        object[] values = [read.Key.Service, read.Key.Key, read.Collection, read.Limit, read.Range.From];
        var rows = await query(
            Reads[(read.IsDescending ? 2 : 0) + (read.Range.To is null ? 0 : 1)],
            read.Range.To is { } to ? [.. values, to] : values,
            row => (ReadVersion(row), row.GetTextOrNull(1), row.GetBytesOrNull(2))).ConfigureAwait(false);
        var entries = rows.Where(row => row.Key is not null).Select(row => row.Value is null ? (StoredEntry?)null : new(row.Key!, row.Value));
        return EntryPage.Take(rows[0].Version, entries, read.Limit);
    }

    /// <summary>Counts entries with any connection.</summary>
    public static async Task<EntryCount> CountAsync(
        DurableKey key, string collection, IReadOnlyList<string> excluded, SqlQuery<EntryCount> query)
    {
        object[] values = [key.Service, key.Key, collection, excluded.ToArray()];
        return (await query(Count, values, row => new EntryCount(ReadVersion(row), row.GetInt64(1))).ConfigureAwait(false))[0];
    }

    /// <inheritdoc/>
    public Task<EntryPage> ReadAsync(EntryRead read) => ReadAsync(read, connections.QueryAsync);

    /// <inheritdoc/>
    public Task<EntryCount> CountAsync(DurableKey key, string collection, IReadOnlyList<string> excluded) =>
        CountAsync(key, collection, excluded, connections.QueryAsync);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<CollectionSize>> ListAsync(DurableKey key) => await connections.QueryAsync(
        "select name, size from mesh_collection where service = $1 and key = $2 order by name",
        [key.Service, key.Key],
        row => new CollectionSize(row.GetString(0), row.GetInt64(1))).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<bool> RemoveClearedAsync() => (await connections.QueryAsync(RemoveCleared, [], row => row.GetBoolean(0)).ConfigureAwait(false))[0];

    private static RowVersion ReadVersion(NpgsqlDataReader row) =>
        !row.IsDBNull(0) && row.GetFieldValue<long[]>(0) is [var claim, var version] ? new(claim, version) : default;

    /// <summary>Returns one row of nulls if no entry matches.</summary>
    private static string Read(string direction, bool hasUpperBound) => $"""
        select {Version}, e.entry, {SqlCall.UpToBytes("e.value", $"e.entry{direction}", $"{EntryRead.MaxPageBytes}")}, {PostgresStatements.FailsOnStandby}
          from (select) one left join (
            select entry, value from mesh_entry where collection = (select id {Collection}) and entry >= $5{(hasUpperBound ? " and entry < $6" : "")}
             order by entry{direction} limit $4) e on true
         order by e.entry{direction}
        """;
}
