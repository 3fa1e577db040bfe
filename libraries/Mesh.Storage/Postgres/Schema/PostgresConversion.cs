using System.Data.Common;
using Mesh.Storage.Migration;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The <see cref="StoreConversion"/> in PostgreSQL. It keeps nothing in its session, so it works through a connection pooler.</summary>
internal sealed class PostgresConversion(NpgsqlConnection connection) : StoreConversion
{
    /// <summary>The statistics may be those of an empty table, so the settings make each batch follow an index.</summary>
    private const string Settings = """
        set local statement_timeout = 0; set local idle_in_transaction_session_timeout = '30s'; set local jit = off;
        set local enable_seqscan = off; set local enable_bitmapscan = off; set local enable_hashjoin = off;
        set local enable_mergejoin = off; set local enable_sort = off;
        """;

    private const string Columns = PostgresRowArrays.Facts;
    private const string Rows = PostgresRowArrays.Rows;

    protected override async Task<bool> TryRunTransactionAsync(Func<Task> work)
    {
        await using var transaction = await connection.BeginTransactionAsync(System.Data.IsolationLevel.ReadCommitted).ConfigureAwait(false);

        // Without the version, the fence would take these planner settings for those of a 1.x node.
        var takeTurn = $"{Settings} set local {PostgresStatements.VersionSetting} = 2; select true from mesh_schema for update skip locked";
        if (await PostgresMigration.ExecuteAsync(connection, takeTurn).ConfigureAwait(false) is null)
        {
            return false;
        }

        await work().ConfigureAwait(false);
        await transaction.CommitAsync().ConfigureAwait(false);
        return true;
    }

    protected override async IAsyncEnumerable<T> QueryAsync<T>(string sql, Func<DbDataReader, T> read, params object?[] values)
    {
        await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 0 };
        foreach (var value in values)
        {
            command.Parameters.Add(SqlCall.CreateParameter(value ?? DBNull.Value));
        }

        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            yield return read(rows);
        }
    }

    protected override IAsyncEnumerable<MessageItem> ListRowsAsync(DurableKey[] keys) => QueryAsync(
        $"""
        select m.* from unnest($1, $2) as k(service, key),
          lateral ({RowSql.SelectAll(ListedColumns, $"service = k.service and key = k.key and {IsListed}")}) as m
        """,
        ReadListedRow,
        Array.ConvertAll(keys, key => key.Service),
        Array.ConvertAll(keys, key => key.Key));

    protected override Task UpdateAsync(List<MessageItem> rows) => WriteAsync(
        $"""
        update mesh_message m set (args, {Columns}) = (coalesce(r.args, m.args), r.{Columns.Replace(", ", ", r.", StringComparison.Ordinal)})
          from {Rows} where m.seq = r.seq
        """,
        rows);

    protected override async Task InsertAsync(List<MessageItem> rows)
    {
        const string All = $"id, service, key, args, {Columns}";
        await WriteAsync(
            $"insert into mesh_message (seq, {All}) overriding system value select seq, {All} from {Rows}",
            rows.FindAll(row => row.Message.Seq != 0)).ConfigureAwait(false);
        await WriteAsync($"insert into mesh_message ({All}) select {All} from {Rows} order by position", rows.FindAll(row => row.Message.Seq == 0))
            .ConfigureAwait(false);
    }

    protected override async Task DeleteAsync(List<long> numbers) =>
        await QueryAsync("delete from mesh_message where seq = any ($1)", _ => true, numbers.ToArray()).CountAsync().ConfigureAwait(false);

    protected override async Task UpdateKeysAsync(List<(DurableKey Key, LegacyReminders Extracted)> keys)
    {
        const string Sql = """
            update mesh_state s set reminders = k.reminders, wake = k.wake
              from unnest($1, $2, $3, $4) as k(service, key, reminders, wake) where s.service = k.service and s.key = k.key
            """;
        await using var command = new NpgsqlCommand(Sql, connection) { CommandTimeout = 0 };
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, keys, key => key.Key.Service);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Text, keys, key => key.Key.Key);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.Json, keys, key => key.Extracted.Reminders);
        CommitArrays.Add(command.Parameters, NpgsqlDbType.TimestampTz, keys, key => key.Extracted.Wake?.UtcDateTime);
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    /// <summary>A node's role may not read the sequence, so the highest number in the table stands in for it.</summary>
    protected override IAsyncEnumerable<long> FindFreeNumbersAsync(long[] numbers) => QueryAsync(
        "select n from unnest($1) as n where n > 0 and n < (select max(seq) from mesh_message) and not exists (select from mesh_message where seq = n)",
        row => row.GetInt64(0),
        numbers);

    protected override Guid? ReadId(DbDataReader row, int column) => row.IsDBNull(column) ? null : row.GetGuid(column);

    protected override DateTimeOffset? ReadTime(DbDataReader row, int column) => row.GetTimeOrNull(column);

    private async Task WriteAsync(string sql, List<MessageItem> rows)
    {
        await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = 0 };
        PostgresRowArrays.Add(command.Parameters, rows);
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }
}
