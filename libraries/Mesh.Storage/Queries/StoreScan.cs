using System.Data.Common;
using System.Text;
using Mesh.Storage.Migration;

namespace Mesh.Storage.Queries;

/// <summary>Implements <see cref="IStoreProvider.ScanAsync"/> for both databases, and for every schema version.</summary>
/// <remarks>Each page is a short statement of its own, so a scan holds no lock or snapshot while its reader works.</remarks>
/// <param name="connection">An open connection.</param>
/// <param name="countCollectionTables">A statement that returns 0 if the store has no tables for collections.</param>
/// <param name="namesParameters">Whether the driver finds <c>$1</c> by its name, instead of by its position.</param>
internal sealed class StoreScan(DbConnection connection, string countCollectionTables, bool namesParameters)
{
    private const int PageSize = 200;

    private const string Keys = """
        select service, key, cast(state as text), cast(reminders as text) from mesh_state
         where (service, key) > ($1, $2) order by service, key
        """;

    /// <summary>Its columns show the schema version to a role that may not read <c>mesh_schema</c>.</summary>
    private const string FirstMessage = "select * from mesh_message where seq = (select min(seq) from mesh_message)";

    private const string Messages =
        "select service, key, seq, method, cast(args as text), state, kind, cast(envelope as text) from mesh_message where seq > $1 order by seq";

    private const string LegacyMessages =
        $"select service, key, seq, method, cast(body as text), '{StoreConversion.Unconverted}' from mesh_message where seq > $1 order by seq";

    private const string Collections = """
        select service, key, name, id from mesh_collection where (service, key, name) > ($1, $2, $3) order by service, key, name
        """;

    // The empty text is a valid key of an entry, so a page begins at a key instead of after one.
    private const string Entries = "select entry, cast(value as text) from mesh_entry where collection = $1 and entry >= $2 order by entry";

    /// <exception cref="DbException">A statement has failed.</exception>
    public async IAsyncEnumerable<StoredItem> ReadAsync()
    {
        await foreach (var key in ReadPagesAsync(Keys, ["", ""], ReadKey, last => [last.Key.Service, last.Key.Key]).ConfigureAwait(false))
        {
            var extracted = LegacyReminders.Extract(key.Key, key.Stored.Reminders, TimeProvider.System.GetUtcNow());
            yield return extracted is null ? key : key with { Stored = key.Stored with { Reminders = extracted.Reminders } };
            foreach (var row in extracted?.Rows ?? [])
            {
                yield return new MessageItem(key.Key, row);
            }
        }

        foreach (var messages in await ReadPageAsync(FirstMessage, [], ChooseQuery).ConfigureAwait(false))
        {
            await foreach (var message in ReadPagesAsync(messages, [0L], ReadMessage, last => [last.Message.Seq]).ConfigureAwait(false))
            {
                yield return message;
            }
        }

        if (await ReadPageAsync(countCollectionTables, [], row => row.GetInt32(0)).ConfigureAwait(false) is [0])
        {
            yield break;
        }

        var collections = ReadPagesAsync(Collections, ["", "", ""], ReadCollection, last => [last.Key.Service, last.Key.Key, last.Name]);
        await foreach (var (key, name, id) in collections.ConfigureAwait(false))
        {
            var entries = ReadPagesAsync(Entries, [id, ""], ReadEntry, last => [id, TextRange.GetSuccessor(last.Key)]);
            await foreach (var entry in entries.ConfigureAwait(false))
            {
                yield return new EntryItem(key, name, entry);
            }
        }
    }

    private static DurableKey ReadName(DbDataReader row) => new(row.GetString(0), row.GetString(1));

    private static byte[]? ReadJson(DbDataReader row, int column) =>
        row.IsDBNull(column) ? null : Encoding.UTF8.GetBytes(row.GetString(column));

    private static KeyItem ReadKey(DbDataReader row) =>
        new(ReadName(row), StoredState.None with { State = ReadJson(row, 2), Reminders = ReadJson(row, 3) });

    private static string ChooseQuery(DbDataReader row) =>
        Enumerable.Range(0, row.FieldCount).Select(row.GetName).Contains("body") ? LegacyMessages : Messages;

    private static MessageItem ReadMessage(DbDataReader row)
    {
        var (key, seq, method, arguments) = (ReadName(row), row.GetInt64(2), row.GetString(3), ReadJson(row, 4)!);
        return new(key, row.GetString(5) == StoreConversion.Unconverted
            ? new LegacyRow(key, method, arguments) { Seq = seq }.Convert(TimeProvider.System.GetUtcNow())
            : new(seq, method, arguments) { Kind = RowSql.ParseKind(row.GetString(6)), Envelope = ReadJson(row, 7) });
    }

    private static (DurableKey Key, string Name, object Id) ReadCollection(DbDataReader row) =>
        (ReadName(row), row.GetString(2), row.GetValue(3));

    private static StoredEntry ReadEntry(DbDataReader row) => new(row.GetString(0), ReadJson(row, 1)!);

    private async IAsyncEnumerable<T> ReadPagesAsync<T>(string sql, object[] start, Func<DbDataReader, T> read, Func<T, object[]> getNext)
    {
        while (true)
        {
            var page = await ReadPageAsync(sql, start, read).ConfigureAwait(false);
            foreach (var item in page)
            {
                yield return item;
            }

            if (page.Count < PageSize)
            {
                yield break;
            }

            start = getNext(page[^1]);
        }
    }

    private async Task<List<T>> ReadPageAsync<T>(string sql, object[] values, Func<DbDataReader, T> read)
    {
        await using var command = connection.CreateCommand();
        command.CommandText = $"{sql} limit {PageSize}";
        foreach (var value in values)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = namesParameters ? $"${command.Parameters.Count + 1}" : "";
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        var page = new List<T>();
        await using var rows = await command.ExecuteReaderAsync().ConfigureAwait(false);
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            page.Add(read(rows));
        }

        return page;
    }
}
