using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The inbox in PostgreSQL. Thread-safe.</summary>
internal sealed class PostgresInbox(PostgresConnections connections) : IInboxTable
{
    /// <summary>All nodes run this statement, and each skips the rows that another node is deleting.</summary>
    public const string RemoveExpired = $"""
        {PostgresStatements.Unsynced}, removed as (
          delete from mesh_inbox using unsynced where id = any (array(
            select id from mesh_inbox where expires <= least($1, now()) order by expires limit $2 for update skip locked))
          returning 1
        )
        select count(*) from removed
        """;

    private const string Renew = """
        update mesh_inbox set expires = greatest(expires, greatest($3, clock_timestamp()) + make_interval(secs => $2))
         where id = any (array(select id from mesh_inbox where id = any ($1) for update skip locked))
        """;

    /// <summary>
    /// Limits the wait for an ID that another transaction has written. An application can keep its transaction open for minutes, and
    /// unrelated sends share the statement, or wait for its connection. An insert cannot skip such an ID, because its row is invisible.
    /// </summary>
    private const string ShortLockTimeout = "(select set_config('lock_timeout', '10ms', true)) as impatient, ";

    private const string ReadAccess = $"""
        select has_table_privilege(oid, 'select') and has_table_privilege(oid, 'insert') and has_table_privilege(oid, 'update')
           and has_table_privilege(oid, 'delete') {PostgresInboxSchema.FromTable}
        """;

    private const string Summarize =
        "select (select count(*) from (select from mesh_inbox order by expires limit $1) few), (select min(expires) from mesh_inbox)";

    private static readonly string SendPlain = CreateSend(prefix: "", isShared: true, arePlain: true);
    private static readonly string SendAny = CreateSend(prefix: "", isShared: true, arePlain: false);

    private volatile bool _isUsable;

    /// <inheritdoc/>
    public OutboxAddress? Outbox { get; private set; }

    /// <summary>
    /// IDs are inserted in ascending order, so that concurrent statements cannot deadlock. <c>is true</c> makes the planner hash the new
    /// IDs, although hash joins are off. A reused ID gets no expiry, so that the whole statement fails: see <see cref="IsReusedId"/>.
    /// </summary>
    /// <param name="prefix">The schema and a dot; empty to use the search path.</param>
    /// <param name="isShared">Whether Mesh's own connection runs the statement. An application's transaction keeps its own lock timeout.</param>
    /// <param name="arePlain">See <see cref="ArePlain"/>.</param>
    public static string CreateSend(string prefix, bool isShared, bool arePlain) => $"""
        with noted as (
          insert into {prefix}mesh_inbox as i (id, expires, methods)
          select r.id, greatest($3, clock_timestamp()) + make_interval(secs => r.seconds), r.methods
            from {(isShared ? ShortLockTimeout : "")}unnest($1, $2, $4) as r(id, seconds, methods) order by r.id
              on conflict (id) do update set repeats = i.repeats + 1, expires = case
                when {InboxMethods.HasOtherMethodSql("excluded.methods", "i.methods")} then null
                else greatest(i.expires, excluded.expires) end
          returning i.id, i.repeats
        )
        {SentRows.GetSql($"{prefix}mesh_message", first: 5, arePlain, "(o.sender in (select id from noted where repeats = 0)) is true")}
        select id from noted where repeats = 0
        """;

    /// <summary>Whether <see cref="SentRows.IsPlain"/> holds for every message.</summary>
    public static bool ArePlain(IReadOnlyList<InboxItem> items) => items.All(item => item.Messages.All(SentRows.IsPlain));

    /// <summary>Whether the statement of <see cref="CreateSend"/> has failed because an ID is known with other methods.</summary>
    public static bool IsReusedId(Exception? error) =>
        error is PostgresException { SqlState: PostgresErrorCodes.NotNullViolation, TableName: PostgresInboxSchema.Table, ColumnName: "expires" };

    /// <summary>Finds the schema of Mesh's tables.</summary>
    public async Task OpenAsync(DatabaseId? database)
    {
        var schemas = await connections.QueryAsync($"select {PostgresNodes.Schema}::regnamespace::text", [], row => row.GetString(0))
            .ConfigureAwait(false);
        Outbox = database is null ? null : new(database.Id, schemas[0]);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlySet<Guid>> SendAsync(IReadOnlyList<InboxItem> items, DateTimeOffset now)
    {
        await ThrowIfUnusableAsync().ConfigureAwait(false);
        try
        {
            var arePlain = ArePlain(items);
            return await connections
                .RunAsync(arePlain ? SendPlain : SendAny, parameters => AddParameters(parameters, items, now, arePlain), ReadIdsAsync)
                .ConfigureAwait(false);
        }
        catch (DatabaseException failure) when (IsReusedId(failure.InnerException))
        {
            throw InboxMethods.CreateRefusal(failure.InnerException);
        }
        catch (DatabaseException failure)
            when (failure is { Fault: DatabaseFault.Delayed, InnerException: PostgresException { SqlState: PostgresErrorCodes.LockNotAvailable } })
        {
            throw new DatabaseException(
                DatabaseFault.Delayed,
                "an open transaction, such as a TransactionScope, has sent with the same MessageId, or has locked one of Mesh's tables",
                failure.InnerException);
        }
    }

    /// <inheritdoc/>
    public Task RenewAsync(Guid[] ids, TimeSpan retention, DateTimeOffset now) => connections.RunAsync(
        Renew,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Uuid, ids, id => id);
            parameters.Add(new NpgsqlParameter<double> { TypedValue = retention.TotalSeconds });
            parameters.Add(new NpgsqlParameter<DateTime> { TypedValue = now.UtcDateTime, NpgsqlDbType = NpgsqlDbType.TimestampTz });
        },
        _ => Task.FromResult(true));

    /// <inheritdoc/>
    public async Task<bool> RemoveExpiredAsync(DateTimeOffset now) =>
        await IsUsableAsync().ConfigureAwait(false)
        && await connections.QueryAsync(RemoveExpired, [now.UtcDateTime, (long)IInboxTable.RemovalBatch], row => row.GetInt64(0))
            .ConfigureAwait(false) is [IInboxTable.RemovalBatch];

    /// <inheritdoc/>
    public async Task<InboxRow?> FindAsync(Guid id)
    {
        await ThrowIfUnusableAsync().ConfigureAwait(false);
        var rows = await connections.QueryAsync(
            "select expires, repeats, methods from mesh_inbox where id = $1",
            [id],
            row => new InboxRow(row.GetTime(0), row.GetInt64(1), row.IsDBNull(2) ? null : row.GetString(2))).ConfigureAwait(false);
        return rows.FirstOrDefault();
    }

    /// <inheritdoc/>
    public async Task<InboxSummary> SummarizeAsync()
    {
        await ThrowIfUnusableAsync().ConfigureAwait(false);
        var rows = await connections.QueryAsync(
            Summarize,
            [(long)IInboxTable.MaxCounted],
            row => new InboxSummary(row.GetInt64(0), row.GetTimeOrNull(1))).ConfigureAwait(false);
        return rows[0];
    }

    public static void AddParameters(NpgsqlParameterCollection parameters, IReadOnlyList<InboxItem> items, DateTimeOffset now, bool arePlain)
    {
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, items, item => item.Id);
        CommitArrays.Add(parameters, NpgsqlDbType.Double, items, item => item.Retention.TotalSeconds);
        parameters.Add(new NpgsqlParameter<DateTime> { TypedValue = now.UtcDateTime, NpgsqlDbType = NpgsqlDbType.TimestampTz });
        CommitArrays.Add(parameters, NpgsqlDbType.Text, items, item => item.Methods);

        var sent = CommitArrays.Flatten(items, item => item.Messages);
        CommitArrays.Add(parameters, NpgsqlDbType.Uuid, sent, one => items[(int)one.Place - 1].Id);
        SentRows.AddParameters(parameters, sent, arePlain);
    }

    public static async Task<IReadOnlySet<Guid>> ReadIdsAsync(NpgsqlDataReader rows)
    {
        var ids = new HashSet<Guid>();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            ids.Add(rows.GetGuid(0));
        }

        return ids;
    }

    /// <summary>Asks again each time until the table is there, so that the schema script takes effect at once.</summary>
    private async ValueTask<bool> IsUsableAsync() => _isUsable
        || (_isUsable = await connections.QueryAsync(ReadAccess, [], row => row.GetBoolean(0)).ConfigureAwait(false) is [true]);

    private async ValueTask ThrowIfUnusableAsync()
    {
        if (!await IsUsableAsync().ConfigureAwait(false))
        {
            throw new DatabaseException(
                DatabaseFault.Refused, $"the table mesh_inbox is missing, or the role has no access to it. {PostgresFaults.ScriptAdvice}");
        }
    }
}
