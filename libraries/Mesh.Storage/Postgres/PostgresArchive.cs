using System.Data;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The operator functions for PostgreSQL.</summary>
/// <param name="connections">The connections to the database.</param>
/// <param name="hasSeenCollectionTables">Whether the tables of collections existed when this node last checked.</param>
internal sealed class PostgresArchive(PostgresConnections connections, bool hasSeenCollectionTables) : IStateArchive
{
    /// <summary>See <see cref="StoredItem.Answers"/>. Those of a message that was a reminder have no number.</summary>
    private const string AnswersOfMessage = """
        (select json_agg(json_build_object('id', a.id, 'digest', a.digest::text, 'answer', encode(a.answer, 'hex')))::text
           from mesh_answer a where a.origin = m.id and (a.message = m.seq or a.message is null))
        """;

    private const string AnswersOfReminders = """
        case when reminders is not null then
          (select json_agg(json_build_object('reminder', o.id, 'mark', o.mark, 'id', a.id, 'digest', a.digest::text, 'answer', encode(a.answer, 'hex')))::text
             from mesh_origin o join mesh_answer a on a.origin = o.id and a.message is null where o.service = s.service and o.key = s.key) end
        """;

    /// <summary>One snapshot for the whole export, however slow the reader is.</summary>
    /// <remarks>Sorts are allowed, because entries are ordered across two tables. PostgreSQL 12 has no incremental sorts.</remarks>
    private const string Snapshot = """
        set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0; set local enable_sort = on;
        select case when current_setting('enable_incremental_sort', true) is not null
          then set_config('enable_incremental_sort', 'on', true) end
        """;

    private const string Clear =
        "update mesh_state set claim = $3, version = version + 1, state = null where service = $1 and key = $2 and state is not null returning 1";

    private const string LockKey = "select from mesh_state where service = $1 and key = $2 for update";

    /// <summary>Follows <see cref="LockKey"/>, so that its snapshot has the collections of the key's last commit.</summary>
    private const string ClearCollections = """
        with removed as (
          delete from mesh_collection where service = $1 and key = $2 returning id
        ), cleared as (
          insert into mesh_cleared select id from removed
        ), taken as (
          update mesh_state set claim = $3, version = version + 1, state = null
           where service = $1 and key = $2 and (state is not null or exists (select from removed)) returning 1
        )
        select 1 from taken union all select 1 from removed
        """;

    /// <inheritdoc/>
    public async IAsyncEnumerable<StoredItem> ExportAsync(
        string? service, string? key, long mostMessages, bool includesEntries, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var session = await connections.OpenAsync(cancellation).ConfigureAwait(false);
        await using var transaction = await TryAsync(session, () => BeginAsync(session.Connection)).ConfigureAwait(false);
        var hasCollectionTables = await HasCollectionTablesAsync(session).ConfigureAwait(false);
        var filter = key is not null ? "service = $1 and key = $2" : service is not null ? "service = $1" : StoredItem.All;
        var queries = Queries(filter, mostMessages, hasCollectionTables).SkipLast(includesEntries && hasCollectionTables ? 0 : 1);
        if (service is null && await HasInboxAsync(session).ConfigureAwait(false))
        {
            queries = queries.Append((InboxIdItem.Query, ReadInboxId));
        }

        foreach (var (sql, read) in queries)
        {
            await using var command = new NpgsqlCommand(sql, session.Connection) { CommandTimeout = 0 };
            foreach (var value in new[] { service, key }.OfType<string>())
            {
                command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = value });
            }

            await using var rows = await RunAsync(() => command.ExecuteReaderAsync(CancellationToken.None)).ConfigureAwait(false);
            while (await RunAsync(() => rows.ReadAsync(CancellationToken.None)).ConfigureAwait(false))
            {
                yield return read(rows);
            }

            Task<T> RunAsync<T>(Func<Task<T>> run) => TryAsync(session, () => run().CancelWithAsync(command.Cancel, cancellation));
        }
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<DurableKey>> ImportAsync(IEnumerable<StoredItem> items, ImportMode mode)
    {
        await using var session = await connections.OpenAsync(default).ConfigureAwait(false);
        var hasCollectionTables = await HasCollectionTablesAsync(session).ConfigureAwait(false);
        return await TryAsync(session, () => PostgresImport.RunAsync(session.Connection, items, mode, hasCollectionTables)).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<bool> ClearAsync(DurableKey key)
    {
        var claim = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));
        await using var session = await connections.OpenAsync(default).ConfigureAwait(false);
        var hasCollectionTables = await HasCollectionTablesAsync(session).ConfigureAwait(false);
        await using var batch = new NpgsqlBatch(session.Connection); // one message and one transaction
        batch.BatchCommands.Add(new(LockKey) { Parameters = { new() { Value = key.Service }, new() { Value = key.Key } } });
        batch.BatchCommands.Add(new(hasCollectionTables ? ClearCollections : Clear)
        {
            Parameters = { new() { Value = key.Service }, new() { Value = key.Key }, new() { Value = claim } },
        });
        batch.BatchCommands.Add(new(PostgresStatements.WaitForDisk));
        return await TryAsync(session, async () =>
        {
            await using var rows = await batch.ExecuteReaderAsync().ConfigureAwait(false);
            await rows.NextResultAsync().ConfigureAwait(false);
            var count = await CountAsync(rows).ConfigureAwait(false);
            await rows.CloseAsync().ConfigureAwait(false);
            return count > 0;
        }).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<KeyItem>> ListKeysAsync(DurableKey from, int count) => connections.RunAsync<IReadOnlyList<KeyItem>>(
        $"""
        select service, key, version, shape, state, reminders, wake, null::text from mesh_state s where (service, key) >= ($1, $2)
           and (state is not null or reminders is not null or {(hasSeenCollectionTables ? PostgresCollections.KeyHasAny : "false")})
         order by service, key limit $3
        """,
        parameters =>
        {
            parameters.Add(new NpgsqlParameter<string> { TypedValue = from.Service });
            parameters.Add(new NpgsqlParameter<string> { TypedValue = from.Key });
            parameters.Add(new NpgsqlParameter<int> { TypedValue = count });
        },
        async rows =>
        {
            var keys = new List<KeyItem>();
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                keys.Add(ReadKey(rows));
            }

            return keys;
        });

    /// <inheritdoc/>
    public Task PingAsync(CancellationToken cancellation) => connections.PingAsync(cancellation);

    /// <summary>An operator may have added the tables since this node last checked.</summary>
    private async Task<bool> HasCollectionTablesAsync(PostgresSession session) => hasSeenCollectionTables
        || await TryAsync(session, () => PostgresMigration.ExecuteAsync(session.Connection, $"select {PostgresCollectionSchema.Exists}"))
            .ConfigureAwait(false) is true;

    private static async Task<bool> HasInboxAsync(PostgresSession session) =>
        await TryAsync(session, () => PostgresMigration.ExecuteAsync(session.Connection, $"select exists (select {PostgresInboxSchema.FromTable})"))
            .ConfigureAwait(false) is true;

    /// <summary>Includes keys that have messages or entries but no row, so that an import replaces those too.</summary>
    private static (string Sql, Func<NpgsqlDataReader, StoredItem> Read)[] Queries(string filter, long mostMessages, bool hasCollectionTables) =>
    [
        ($"select service, key, version, shape, state, reminders, wake, {AnswersOfReminders} "
            + $"from mesh_state s where {filter} order by service, key", ReadKey),
        ($"""
          select distinct service, key, 0::bigint, 0, null::text, null::text, null::timestamptz, null::text from (
           select service, key from mesh_message where {filter}
           {(hasCollectionTables ? $"union all select service, key from mesh_collection where {filter}" : "")}) m
          where not exists (select from mesh_state s where s.service = m.service and s.key = m.key) order by service, key
          """,
            ReadKey),
        (DeletionNotice.Query(filter), row => new DeletionNotice(new(row.GetString(0), row.GetString(1)))),
        (SelectMessages(filter, mostMessages),
            row => PostgresRows.ReadItem(row) with { Answers = row.GetBytesOrNull(PostgresRows.ItemColumnCount) }),
        (EntryItem.Query(filter),
            row => new EntryItem(new(row.GetString(0), row.GetString(1)), row.GetString(2), new(row.GetString(3), row.GetBytesOrNull(4)!))),
    ];

    private static async Task<NpgsqlTransaction> BeginAsync(NpgsqlConnection connection)
    {
        var transaction = await connection.BeginTransactionAsync(IsolationLevel.RepeatableRead).ConfigureAwait(false);
        await PostgresImport.ExecuteAsync(connection, Snapshot).ConfigureAwait(false);
        return transaction;
    }

    private static KeyItem ReadKey(NpgsqlDataReader row) =>
        new(new DurableKey(row.GetString(0), row.GetString(1)), PostgresDatabase.ReadState(row, 2))
        {
            Answers = row.GetBytesOrNull(7)
        };

    private static InboxIdItem ReadInboxId(NpgsqlDataReader row) =>
        new(row.GetGuid(0), new(row.GetTimeOrNull(1)!.Value, row.GetInt64(2), row.IsDBNull(3) ? null : row.GetString(3)));


    private static async Task<int> CountAsync(NpgsqlDataReader rows)
    {
        var count = 0;
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            count++;
        }

        return count;
    }

    private static async Task<T> TryAsync<T>(PostgresSession session, Func<Task<T>> run)
    {
        try
        {
            return await run().ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is NpgsqlException or TimeoutException or IOException)
        {
            throw PostgresFaults.Explain(failure, session.IsOpen);
        }
    }

    /// <summary>An import numbers the rows in the order of the export, so new jobs and the rows that remove them have their commit order.</summary>
    private static string SelectMessages(string filter, long limit)
    {
        const string IsReordered = $"(kind = 'job' or (kind = 'cancellation' and method = '{CancellationMethods.Job}') or ({RowSql.IsKeyDeletion}))";
        var all = filter == StoredItem.All ? "mesh_message" : $"({RowSql.SelectAll("*", filter)}) as selected";
        return $"""
            select {PostgresRows.ItemColumns}, {AnswersOfMessage} from (
              (select *, seq as place from {all} where not ({RowSql.IsNew} and {IsReordered}) order by seq)
              union all
              (select *, coalesce(commit_order, seq) as place from mesh_message where {filter} and {RowSql.IsNew} and {IsReordered} order by place)
            ) as m order by place limit {limit}
            """;
    }
}
