using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Stored replies in PostgreSQL, and how long they are kept.</summary>
internal sealed class PostgresReplies(PostgresConnections connections)
{
    /// <summary>Records the key of a reminder. Not synced: the commit of its first call flushes it, too.</summary>
    public const string NoteReminder = """
        with unsynced as (select set_config('synchronous_commit', 'off', true))
        insert into mesh_origin (id, service, key, mark) select $1, $2, $3, $4 from unsynced on conflict do nothing
        """;

    /// <summary>Deletes those of a page whose message or reminder is gone, and returns where the next page begins.</summary>
    public const string RemoveAnswers = """
        with page as materialized (
          select id, message, origin from mesh_answer where id > $1 order by id limit 1000
        ), gone as (
          delete from mesh_answer a using page p
           where a.id = any (array[p.id]) and case when p.message is null
                 then not exists (select from mesh_origin o where o.id = any (array[p.origin]))
                 else not exists (select from mesh_message m where m.seq = any (array[p.message]) and m.id is not distinct from p.origin) end
        )
        select id from page order by id desc limit 1
        """;

    /// <summary>
    /// The same for reminders that no longer exist, and did not become messages. Their replies are deleted in the next run.
    /// </summary>
    /// <remarks>
    /// No index has the IDs of messages. So a reminder stays while more than 100 ready messages wait for its key, and each key's
    /// postponed and parked messages are read at most once for a page. <c>is not true</c> makes the planner hash their IDs.
    /// </remarks>
    public const string RemoveReminders = $"""
        with page as materialized (
          select id, service, key, mark from mesh_origin where id > $1 order by id limit 1000
        ), ended as materialized (
          select id, service, key from page p
           where case -- in a case each is a search of its index, and never a join of whole tables
             when exists (select from mesh_state s
                           where s.service = any (array[p.service]) and s.key = p.key and position(p.mark in s.reminders::text) > 0) then false
             else (select count(*) <= 100 and bool_or(ready.id = p.id) is not true from (
                     select id from mesh_message where service = p.service and key = p.key and {RowSql.IsReady} limit 101) as ready) end
        ), parked as materialized (
          select unnest(array(
                   select id from mesh_message where service = k.service and key = k.key and {RowSql.IsSetAside} and id is not null)) as id
            from (select distinct service, key from ended) as k
        ), gone as (
          delete from mesh_origin where id = any (array(select id from ended where (id in (select id from parked)) is not true))
        )
        select id from page order by id desc limit 1
        """;

    private const string Advance = "update mesh_schema set period = period + 1 where period = $1";

    /// <summary>The table that the next period will fill: what it has is older than all of the last one.</summary>
    private const string OldSlot = "3 + ((select period from mesh_schema) + 1) % 3";

    private const int DeleteBatchSize = 10_000;

    /// <inheritdoc cref="IStateDatabase.FindReplyAsync"/>
    public Task<StoredReply?> FindAsync(Guid id) => connections.RunAsync(
        PostgresStatements.FindReply,
        parameters => parameters.Add(new NpgsqlParameter<Guid> { TypedValue = id }),
        async rows => await rows.ReadAsync().ConfigureAwait(false)
            ? new StoredReply(id, rows.GetInt64(0), rows.GetFieldValue<byte[]>(1))
            : null);

    /// <inheritdoc cref="IStateDatabase.FindReplyIdsAsync"/>
    public Task<IReadOnlyList<Guid>> FindIdsAsync(IReadOnlyList<Guid> ids) => connections.RunAsync<IReadOnlyList<Guid>>(
        PostgresStatements.FindReplyIds,
        parameters => CommitArrays.Add(parameters, NpgsqlDbType.Uuid, ids, id => id),
        async rows =>
        {
            var found = new List<Guid>();
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                found.Add(rows.GetGuid(0));
            }

            return found;
        });

    /// <inheritdoc cref="IStateDatabase.NoteReminderAsync"/>
    public Task NoteReminderAsync(Guid id, DurableKey key, string mark) => connections.RunAsync(
        NoteReminder,
        parameters =>
        {
            parameters.Add(new NpgsqlParameter<Guid> { TypedValue = id });
            parameters.Add(new NpgsqlParameter<string> { TypedValue = key.Service });
            parameters.Add(new NpgsqlParameter<string> { TypedValue = key.Key });
            parameters.Add(new NpgsqlParameter<string> { TypedValue = mark });
        },
        _ => Task.FromResult(true));

    /// <inheritdoc cref="IStateDatabase.RemoveOldRepliesAsync"/>
    public async Task<long> RemoveOldAsync(long? passed)
    {
        if (passed is { } period)
        {
            await connections.RunAsync(
                Advance,
                parameters => parameters.Add(new NpgsqlParameter<long> { TypedValue = period }),
                _ => Task.FromResult(true)).ConfigureAwait(false);
        }

        await EmptyOldSlotAsync().ConfigureAwait(false);
        await RunPagesAsync(RemoveAnswers).ConfigureAwait(false);
        await RunPagesAsync(RemoveReminders).ConfigureAwait(false);
        return await connections.RunAsync(
            "select period from mesh_schema",
            _ => { },
            async rows => await rows.ReadAsync().ConfigureAwait(false) ? rows.GetInt64(0) : 0).ConfigureAwait(false);
    }

    /// <summary>Empties the oldest table of replies with TRUNCATE, or with DELETE if the role lacks the TRUNCATE privilege.</summary>
    private async Task EmptyOldSlotAsync()
    {
        var (number, mayTruncate) = await connections.RunAsync(
            $"select n::integer, has_table_privilege('mesh_reply_' || n, 'truncate') from (select {OldSlot} as n) as slot",
            _ => { },
            async rows =>
            {
                await rows.ReadAsync().ConfigureAwait(false);
                return (rows.GetInt32(0), rows.GetBoolean(1));
            }).ConfigureAwait(false);
        if (mayTruncate)
        {
            await RunAsync(Truncate(connections.TableLockTimeout.Setting)).ConfigureAwait(false);
            return;
        }

        // Each batch evaluates the slot again, so it deletes nothing after the period has changed. Other nodes delete at the same time.
        var delete = $"""
            with deleted as (
              delete from mesh_reply_{number} where {number} = {OldSlot}
                 and ctid = any (array(select ctid from mesh_reply_{number} limit {DeleteBatchSize} for update skip locked)) returning 1
            )
            select from deleted having count(*) = {DeleteBatchSize}
            """;
        while (await connections.RunAsync(delete, _ => { }, rows => rows.ReadAsync()).ConfigureAwait(false))
        {
            // The batch was full, so more rows may remain.
        }
    }

    private static string Truncate(string lockTimeout) => $"""
        do $$
        declare
          old integer := {OldSlot};
          filled boolean;
        begin
          execute format('select exists (select from mesh_reply_%s)', old) into filled;
          if filled then
            set local lock_timeout = '{lockTimeout}'; -- commits wait while this statement waits for the lock
            execute format('lock table mesh_reply_%s in access exclusive mode', old);
            if old = {OldSlot} then
              execute format('truncate mesh_reply_%s', old);
            end if;
          end if;
        end $$
        """;

    /// <summary>Goes through a table page by page: one statement for all of a large one would exceed its time limit, each time.</summary>
    private async Task RunPagesAsync(string sql)
    {
        for (Guid? from = Guid.Empty; from is { } first;)
        {
            from = await connections.RunAsync<Guid?>(
                sql,
                parameters => parameters.Add(new NpgsqlParameter<Guid> { TypedValue = first }),
                async rows => await rows.ReadAsync().ConfigureAwait(false) ? rows.GetGuid(0) : null).ConfigureAwait(false);
        }
    }

    private Task<bool> RunAsync(string sql) => connections.RunAsync(sql, _ => { }, _ => Task.FromResult(true));
}
