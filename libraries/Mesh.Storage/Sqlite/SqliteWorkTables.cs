using System.Data.Common;
using Mesh.Storage.Queries;

namespace Mesh.Storage.Sqlite;

/// <summary>The messages and reminders in an SQLite file, for operators.</summary>
internal sealed class SqliteWorkTables(SqliteSession writer, SqliteSession reader) : SqlWorkTables
{
    protected override string IsAmongNumbers => "seq in (select value from json_each($1))";

    protected override string RunningNumbers => "select value from json_each($4)";

    public override Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) => reader.RunAsync<IReadOnlyList<MessageItem>>(
        session => session.All(
            $"""
            select {RowSql.Columns} from (
              select *, row_number() over (order by seq) as place, sum(length(cast(args as blob))) over (order by seq) as bytes
                from mesh_message where {IsAmongNumbers})
             where place = 1 or bytes <= 1048576 order by seq
            """,
            SqliteMailboxes.ReadItem,
            ToParameters([numbers])));

    protected override Task<IReadOnlyList<T>> QueryAsync<T>(string sql, object[] values, Func<DbDataReader, T> read) =>
        reader.RunAsync<IReadOnlyList<T>>(session => session.All(sql, row => read(row), ToParameters(values)));

    protected override Task<int> ExecuteAsync(string sql, object[] values) =>
        writer.WriteOnceAsync(isDurable: true, session => session.Execute(sql, ToParameters(values)));

    protected override DateTimeOffset ReadTime(DbDataReader row, int column) =>
        DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(column));

    protected override Guid? ReadId(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : new Guid(row.GetFieldValue<byte[]>(column), bigEndian: true);

    /// <summary>A session numbers its parameters from <c>$0</c>, which the shared statements do not use.</summary>
    private static object?[] ToParameters(object[] values) => [null, .. values.Select(ToParameter)];

    private static object ToParameter(object value) => value switch
    {
        DateTimeOffset time => time.ToUnixTimeMilliseconds(),
        long[] numbers => $"[{string.Join(',', numbers)}]",
        _ => value,
    };
}
