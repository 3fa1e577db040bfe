using System.Runtime.CompilerServices;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>The operator functions for an SQLite file.</summary>
/// <param name="file">The file.</param>
/// <param name="writer">The connection that writes.</param>
/// <param name="reader">A connection for short reads.</param>
internal sealed class SqliteArchive(string file, SqliteSession writer, SqliteSession reader) : IStateArchive
{
    private const int PageSize = 256;
    private const int MaxPageBytes = 1024 * 1024;

    /// <summary>See <see cref="StoredItem.Answers"/>. Those of a message that was a reminder have no number.</summary>
    private const string AnswersOfMessage = """
        (select nullif(json_group_array(json_object('id', hex(a.id), 'digest', cast(a.digest as text), 'answer', hex(a.answer))), '[]')
           from mesh_answer a where a.origin = m.id and (a.message = m.seq or a.message is null))
        """;

    private const string AnswersOfReminders = """
        case when reminders is not null then
          (select nullif(json_group_array(json_object(
                    'reminder', hex(o.id), 'mark', o.mark, 'id', hex(a.id), 'digest', cast(a.digest as text), 'answer', hex(a.answer))), '[]')
             from mesh_origin o join mesh_answer a on a.origin = o.id and a.message is null where o.service = s.service and o.key = s.key) end
        """;

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredItem> ExportAsync(
        string? service, string? key, long mostMessages, bool includesEntries, [EnumeratorCancellation] CancellationToken cancellation)
    {
        using var connection = await RunAsync(() => SqliteFile.Connect(file), cancellation).ConfigureAwait(false); // others go on reading
        using var transaction = connection.BeginTransaction(deferred: true); // sees the file as it is at the first read
        var filter = key is not null ? "service = $0 and key = $1" : service is not null ? "service = $0" : StoredItem.All;
        var queries = Queries(filter, mostMessages).SkipLast(includesEntries ? 0 : 1);
        foreach (var (sql, read) in service is null ? queries.Append((InboxIdItem.Query, ReadInboxId)) : queries)
        {
            using var command = new SqliteCommand(sql, connection, transaction);
            command.Parameters.AddWithValue("$0", (object?)service ?? DBNull.Value);
            command.Parameters.AddWithValue("$1", (object?)key ?? DBNull.Value);
            using var rows = await RunAsync(command.ExecuteReader, cancellation).ConfigureAwait(false);
            while (await RunAsync(() => ReadPage(rows, read), cancellation).ConfigureAwait(false) is { Count: > 0 } page)
            {
                foreach (var item in page)
                {
                    yield return item;
                }
            }
        }
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<DurableKey>> ImportAsync(IEnumerable<StoredItem> items, ImportMode mode) =>
        writer.WriteOnceAsync(isDurable: true, session => SqliteImport.Run(session, items, mode));

    /// <inheritdoc/>
    public Task<bool> ClearAsync(DurableKey key) => writer.WriteOnceAsync(isDurable: true, session =>
    {
        var hadState = session.Execute("update mesh_state set state = null where service = $0 and key = $1 and state is not null", key.Service, key.Key) > 0;
        var hadCollections = SqliteCollections.Clear(session, key, name: null);
        if (hadState || hadCollections)
        {
            TakeFromOwner(session, key);
        }

        return hadState || hadCollections;
    });

    /// <inheritdoc/>
    public Task<IReadOnlyList<KeyItem>> ListKeysAsync(DurableKey from, int count) => reader.RunAsync<IReadOnlyList<KeyItem>>(
        session => session.All(
            $"""
            select service, key, version, shape, state, reminders, wake, null from mesh_state s
             where (service, key) >= ($0, $1) and (state is not null or reminders is not null or {SqliteCollections.KeyHasAny})
             order by service, key limit $2
            """,
            ReadKey,
            from.Service, from.Key, count));

    /// <inheritdoc/>
    public async Task PingAsync(CancellationToken cancellation)
    {
        try
        {
            await writer.WriteOnceAsync(isDurable: false, SqliteReplies.Check, cancellation).WaitAsync(cancellation).ConfigureAwait(false);
        }
        catch (OperationCanceledException late)
        {
            var why = writer.IsLocked ? SqliteSession.Locked : $"a write to {file} did not complete in time. Unless an import is running, check the disk";
            throw new DatabaseException(DatabaseFault.NotReached, why, late);
        }
    }

    /// <summary>Includes keys that have messages or entries but no row, so that an import replaces those too.</summary>
    private static (string Sql, Func<SqliteDataReader, StoredItem> Read)[] Queries(string filter, long mostMessages) =>
    [
        ($"select service, key, version, shape, state, reminders, wake, {AnswersOfReminders} "
            + $"from mesh_state s where {filter} order by service, key", ReadKey),
        ($"""
          select service, key, 0, 0, null, null, null, null
           from (select service, key from mesh_message where {filter} union select service, key from mesh_collection where {filter}) m
          where not exists (select 1 from mesh_state s where s.service = m.service and s.key = m.key) order by service, key
          """,
            ReadKey),
        (DeletionNotice.Query(filter), row => new DeletionNotice(ReadName(row))),
        (MessageItem.Query($"{RowSql.Columns}, {AnswersOfMessage}", filter, mostMessages),
            row => SqliteMailboxes.ReadItem(row) with { Answers = SqliteStatements.Bytes(row, row.FieldCount - 1) }),
        (EntryItem.Query(filter), row => new EntryItem(ReadName(row), row.GetString(2), new(row.GetString(3), SqliteStatements.Bytes(row, 4)!))),
    ];

    /// <summary>Makes the owner of a key load it again. Returns whether the key has a row.</summary>
    internal static bool TakeFromOwner(SqliteSession session, DurableKey key) => session.Execute(
        "update mesh_state set claim = random(), version = version + 1 where service = $0 and key = $1", key.Service, key.Key) > 0;

    internal static Task<T> RunAsync<T>(Func<T> read, CancellationToken cancellation) => Task.Run(
        () =>
        {
            try
            {
                return read();
            }
            catch (SqliteException fault)
            {
                throw SqliteFaults.Explain(fault);
            }
        },
        cancellation);

    private static List<StoredItem> ReadPage(SqliteDataReader rows, Func<SqliteDataReader, StoredItem> read)
    {
        var (page, bytes) = (new List<StoredItem>(), 0);
        while (page.Count < PageSize && bytes < MaxPageBytes && rows.Read())
        {
            var item = read(rows);
            page.Add(item);
            bytes += item.Bytes;
        }

        return page;
    }

    internal static DurableKey ReadName(SqliteDataReader row) => new(row.GetString(0), row.GetString(1));

    private static KeyItem ReadKey(SqliteDataReader row) => new(
        ReadName(row),
        new StoredState(row.GetInt64(2), row.GetInt32(3), SqliteStatements.Bytes(row, 4), SqliteStatements.Bytes(row, 5), TimeOf(row, 6)))
    {
        Answers = SqliteStatements.Bytes(row, 7),
    };

    private static InboxIdItem ReadInboxId(SqliteDataReader row) => new(
        new Guid(SqliteStatements.Bytes(row, 0), bigEndian: true),
        new(DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(1)), row.GetInt64(2), row.IsDBNull(3) ? null : row.GetString(3)));

    internal static DateTimeOffset? TimeOf(SqliteDataReader row, int column) =>
        row.IsDBNull(column) ? null : DateTimeOffset.FromUnixTimeMilliseconds(row.GetInt64(column));
}
