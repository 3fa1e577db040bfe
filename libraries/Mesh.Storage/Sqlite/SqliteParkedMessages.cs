using System.Runtime.CompilerServices;
using Mesh.Storage.Queries;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>The parked messages in an SQLite file.</summary>
/// <param name="file">The file.</param>
/// <param name="writer">The connection that writes.</param>
/// <param name="reader">A connection for short reads.</param>
internal sealed class SqliteParkedMessages(string file, SqliteSession writer, SqliteSession reader) : IParkedMessages
{
    public const string ReadWhere = $"""
        select {RowSql.Columns} from (
          select *, row_number() over (order by seq) as place, sum(length(cast(args as blob))) over (order by seq) as bytes
            from mesh_message where
        """;

    public const string WithinSize = ") where place = 1 or bytes <= 1048576 order by seq";

    public const string Read = $"{ReadWhere} {IsSelected} {WithinSize}";

    public const string Retry = $"{SqlWorkTables.Retry} where {IsSelected}";

    public const string Drop = $"delete from mesh_message where {IsSelected}";

    private const string IsSelected = $"seq in (select value from json_each($0)) and {ParkedFilter.IsParked}";

    private const int PageSize = 1_000;

    /// <inheritdoc/>
    public async IAsyncEnumerable<long> FindAsync(
        ParkedFilter filter, long limit, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The search has its own connection, so that it does not delay the node's reads.
        using var connection = await SqliteArchive.RunAsync(() => SqliteFile.Connect(file), cancellationToken).ConfigureAwait(false);
        var (sql, values) = filter.ToQuery(limit);
        using var command = new SqliteCommand(sql, connection);
        foreach (var (index, value) in values.Index())
        {
            command.Parameters.AddWithValue($"${index + 1}", value);
        }

        using var rows = await SqliteArchive.RunAsync(command.ExecuteReader, cancellationToken).ConfigureAwait(false);
        while (await SqliteArchive.RunAsync(() => ReadPage(rows), cancellationToken).ConfigureAwait(false) is { Count: > 0 } page)
        {
            foreach (var number in page)
            {
                yield return number;
            }
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) =>
        reader.RunAsync<IReadOnlyList<MessageItem>>(session => session.All(Read, SqliteMailboxes.ReadItem, ToJson(numbers)));

    /// <inheritdoc/>
    public Task<int> RetryAsync(long[] numbers) => ChangeAsync(Retry, numbers);

    /// <inheritdoc/>
    public Task<int> DropAsync(long[] numbers) => ChangeAsync(Drop, numbers);

    private static string ToJson(long[] numbers) => $"[{string.Join(',', numbers)}]";

    private static List<long> ReadPage(SqliteDataReader rows)
    {
        var page = new List<long>();
        while (page.Count < PageSize && rows.Read())
        {
            page.Add(rows.GetInt64(0));
        }

        return page;
    }

    private Task<int> ChangeAsync(string sql, long[] numbers) =>
        writer.WriteOnceAsync(isDurable: true, session => session.Execute(sql, ToJson(numbers)));
}
