using System.Data.Common;
using Mesh.Storage.Migration;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Mesh.Storage.Sqlite;

/// <summary>The <see cref="StoreConversion"/> in SQLite.</summary>
/// <param name="session">A session that nobody else uses yet. Its caller closes it after a failure, which rolls back the batch.</param>
internal sealed class SqliteConversion(SqliteSession session) : StoreConversion
{
    private const string Columns = "kind, state, method, name, scheduled_for, due, failures, crashes, refused, routed, error, envelope";

    private const string Values = "$5, $6, $7, $8, $9, $10, $11, $12, $13, $14, cast($15 as text), cast($16 as text)";

    private static readonly string ListRows = RowSql.SelectAll(ListedColumns, $"service = $1 and key = $2 and {IsListed}");

    protected override async Task<bool> TryRunTransactionAsync(Func<Task> work)
    {
        try
        {
            session.ExecuteOnce("begin immediate");
        }
        catch (SqliteException exception) when (exception.SqliteErrorCode == raw.SQLITE_BUSY)
        {
            return false;
        }

        await work().ConfigureAwait(false);
        session.ExecuteOnce("commit");
        return true;
    }

    protected override IAsyncEnumerable<T> QueryAsync<T>(string sql, Func<DbDataReader, T> read, params object?[] values) =>
        session.Enumerate<T>(sql, read, [null, .. values.Select(value => value is DateTimeOffset time ? time.ToUnixTimeMilliseconds() : value)])
            .ToAsyncEnumerable();

    protected override IAsyncEnumerable<MessageItem> ListRowsAsync(DurableKey[] keys) =>
        keys.ToAsyncEnumerable().SelectMany(key => QueryAsync(ListRows, ReadListedRow, key.Service, key.Key));

    protected override Task UpdateAsync(List<MessageItem> rows) =>
        WriteAsync($"update mesh_message set (args, {Columns}) = (coalesce(cast($4 as text), args), {Values}) where seq = $0", rows);

    protected override Task InsertAsync(List<MessageItem> rows) => WriteAsync(
        $"insert into mesh_message (seq, id, service, key, args, {Columns}) values (nullif($0, 0), $1, $2, $3, cast($4 as text), {Values})", rows);

    protected override Task DeleteAsync(List<long> numbers)
    {
        numbers.ForEach(number => session.Execute("delete from mesh_message where seq = $0", number));
        return Task.CompletedTask;
    }

    protected override Task UpdateKeysAsync(List<(DurableKey Key, LegacyReminders Extracted)> keys)
    {
        foreach (var (key, rest) in keys)
        {
            session.Execute(
                "update mesh_state set reminders = cast($0 as text), wake = $1 where service = $2 and key = $3",
                rest.Reminders, rest.Wake?.ToUnixTimeMilliseconds(), key.Service, key.Key);
        }

        return Task.CompletedTask;
    }

    protected override IAsyncEnumerable<long> FindFreeNumbersAsync(long[] numbers) => numbers
        .Where(number => session.First(
            "select 1 where $0 > 0 and $0 < (select max(seq) from mesh_message) and not exists (select 1 from mesh_message where seq = $0)",
            _ => true,
            number))
        .ToAsyncEnumerable();

    protected override Guid? ReadId(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : new Guid(row.GetFieldValue<byte[]>(column), bigEndian: true);

    protected override DateTimeOffset? ReadTime(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(column));

    private Task WriteAsync(string sql, List<MessageItem> rows)
    {
        foreach (var (key, row) in rows)
        {
            session.Execute(
                sql, row.Seq, SqliteReplies.Bytes(row.Id), key.Service, key.Key, row.Body.Length == 0 ? null : row.Body,
                RowSql.ToText(row.Kind), RowSql.ToText(row.State), row.Method, row.Label, row.ScheduledFor?.ToUnixTimeMilliseconds(),
                row.Due?.ToUnixTimeMilliseconds(), row.Failures, row.Crashes, row.IsRefused, row.IsRouted, row.Error, row.Envelope);
        }

        return Task.CompletedTask;
    }
}
