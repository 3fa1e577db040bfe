using System.Data.Common;
using Mesh.Storage.Queries;

namespace Mesh.Storage.Postgres;

/// <summary>The messages and reminders in PostgreSQL, for operators.</summary>
internal sealed class PostgresWorkTables(PostgresConnections connections) : SqlWorkTables
{
    protected override string IsAmongNumbers => "seq = any ($1)";

    protected override string RunningNumbers => "select unnest($4)";

    public override async Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) => await connections.QueryAsync(
        $"""
        select {PostgresRows.ItemColumns} from (
          select *, row_number() over (order by seq) as place, sum(octet_length(args::text)) over (order by seq) as bytes
            from mesh_message where {IsAmongNumbers}) m
         where place = 1 or bytes <= 1048576 order by seq
        """,
        [numbers],
        PostgresRows.ReadItem).ConfigureAwait(false);

    protected override async Task<IReadOnlyList<T>> QueryAsync<T>(string sql, object[] values, Func<DbDataReader, T> read) =>
        await connections.QueryAsync(sql, values, row => read(row)).ConfigureAwait(false);

    protected override async Task<int> ExecuteAsync(string sql, object[] values) =>
        (await QueryAsync($"{sql} returning 1", values, _ => true).ConfigureAwait(false)).Count;

    protected override DateTimeOffset ReadTime(DbDataReader row, int column) => row.GetTime(column);

    protected override Guid? ReadId(DbDataReader row, int column) => row.IsDBNull(column) ? null : row.GetGuid(column);
}
