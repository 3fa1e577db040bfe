using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Messages in PostgreSQL, and the search for keys that have something to do.</summary>
internal sealed class PostgresMailboxes(PostgresConnections connections)
{
    /// <summary>Postponed and parked messages have their own index, so that a mailbox full of them is as fast as any other.</summary>
    /// <remarks>
    /// Each search can use only one index. With <c>key = k.key</c>, the primary key would also have the order of the ready messages.
    /// With <c>due &lt;= $3</c>, the index of the whole service's due messages would apply; the planner cannot infer that from a pair.
    /// </remarks>
    public const string Take = $"{TakeFrom} unnest($1, $2, $4) with ordinality as k(service, key, most, n) {TakeBatches}";

    /// <summary>The take of <see cref="IPipelinedTakes"/>. The scalar subquery can use only the primary key.</summary>
    public const string TakeIfClaimed = $"""
        {TakeFrom} (
          select * from unnest($1, $2, $4, $5) with ordinality as i(service, key, most, claim, n)
           where (select s.claim = i.claim and (s.wake is null or s.wake > $3)
                    from mesh_state s where s.service = i.service and s.key = i.key)
        ) as k {TakeBatches}
        """;

    public const string Postpone = """
        with unsynced as (select set_config('synchronous_commit', 'off', true))
        update mesh_message set tries = $2, due = $3, parked = true, body = coalesce($7, body) from unsynced
         where seq = $1 and id is not distinct from $4 and service = $5 and key = $6
        """;

    // 100 is MessageTries.StoredIfForbidden. Two searches skip the due messages; see Take for the pair.
    public const string FindPostponed = $"""
        select seq from mesh_message where service = $1 and key = $2 and parked and (due, 0) > ($3, 0) and tries <> 100
           and not {JobRows.IsOutsideOrderSql}
        union all
        select seq from mesh_message where service = $1 and key = $2 and parked and due is null and tries <> 100
           and not {JobRows.IsOutsideOrderSql}
        limit 1
        """;

    public const string Count = """
        select count(*) from (
          select 1 from ((select 1 from mesh_message where service = $1 and key = $2 and not parked)
                       union all
                       (select 1 from mesh_message where service = $1 and key = $2 and parked)) as mailbox
           limit $3
        ) as few
        """;

    /// <summary>Goes from key to key in the index, however many messages each of them has.</summary>
    public const string FindMail = """
        with recursive found as (
          (select key, seq, 1 as n from mesh_message where service = $1 and key >= $2 and not parked order by key, seq limit 1)
          union all
          select next.key, next.seq, found.n + 1
            from found cross join lateral (
              select key, seq from mesh_message where service = $1 and key > found.key and not parked order by key, seq limit 1) as next
           where found.n <= 1000
        )
        select key, seq from found
        """;

    /// <summary>Filters after the limit, so that the cost does not depend on the messages of other services.</summary>
    public const string FindNewestMail = """
        select key, seq from (select service, key, seq, parked from mesh_message where seq > $2 order by seq desc limit 1000) as newest
         where service = $1 and not parked order by seq desc
        """;

    public const string FindDue = """
        select due, key from (
          (select wake as due, key from mesh_state
            where service = $1 and (wake, key) >= ($2, $3) and wake <= $4 order by wake, key limit 1001)
          union all
          (select due, key from mesh_message
            where service = $1 and (due, key) >= ($2, $3) and due <= $4 order by due, key limit 1001)
        ) as places order by due, key limit 1001
        """;

    /// <summary>Reads at most one index entry for each service. With <c>exists</c>, the planner could read a whole index instead.</summary>
    public const string FindServicesWithMail = """
        select s.name from unnest($1) as s(name)
         where (select seq from mesh_message where service = s.name and not parked order by key, seq limit 1) is not null
        """;

    /// <inheritdoc cref="FindServicesWithMail"/>
    public const string FindServicesWithDueWork = """
        select s.name from unnest($1) as s(name)
         where (select wake from mesh_state where service = s.name and wake between $2 and $3 order by wake, key limit 1) is not null
            or (select due from mesh_message where service = s.name and due between $2 and $3 order by due, key limit 1) is not null
        """;

    private const string ListMail = """
        select seq, id from mesh_message where service = $1 and key = $2 and not parked and seq < $5 and method = any ($3)
        union all
        select seq, id from mesh_message where service = $1 and key = $2 and parked and seq < $5 and method = any ($3)
        order by seq limit $4
        """;

    private const string TakeFrom = $"""
        {PostgresStatements.Unsynced}, found as materialized (
          select k.n, k.key, m.seq, m.method, m.body, m.tries, m.id, m.due from unsynced,
        """;

    // A worker may lease a job after this statement's snapshot. The update then skips that row, and so does the result.
    private const string TakeBatches = $"""
            cross join lateral (
              select *, row_number() over (order by seq) as place, sum(octet_length(body::text)) over (order by seq) as bytes
                from ((select seq, method, body, tries, id, due from mesh_message
                        where service = k.service and key between k.key and k.key and not parked order by key, seq limit k.most)
                      union all
                      (select * from (select seq, method, body, tries, id, due from mesh_message
                        where service = k.service and key = k.key and parked and (due, 0) <= ($3, 0) order by due limit 256) as postponed
                        order by seq limit k.most)) as waiting
            ) m
           where m.place <= k.most and m.bytes - octet_length(m.body::text) < 262144
        ), counted as (
          update mesh_message m set tries = m.tries - 100 from found
           where found.tries >= 0 and m.tries >= 0 and m.seq = any (array[found.seq]) and m.due is not distinct from found.due
          returning m.seq
        )
        select n, seq, method, body, tries::integer, id from found
         where tries < 0 or not {JobRows.IsForWorkersSql} or seq = any (array(select seq from counted)) order by n, seq
        """;

    /// <summary>Reads the columns <c>seq</c>, <c>method</c>, <c>body</c>, <c>tries</c> and <c>id</c>.</summary>
    public static StoredMessage ReadMessage(NpgsqlDataReader row, int column) =>
        new(row.GetInt64(column), row.GetString(column + 1), row.GetFieldValue<byte[]>(column + 2), row.GetInt32(column + 3))
        {
            Id = row.IsDBNull(column + 4) ? null : row.GetGuid(column + 4),
        };

    /// <inheritdoc cref="IStateDatabase.TakeAsync"/>
    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(
        IReadOnlyList<DurableKey> mailboxes, DateTimeOffset now, IReadOnlyList<int> limits) =>
        connections.RunAsync(
            Take,
            parameters =>
            {
                CommitArrays.Add(parameters, NpgsqlDbType.Text, mailboxes, mailbox => mailbox.Service);
                CommitArrays.Add(parameters, NpgsqlDbType.Text, mailboxes, mailbox => mailbox.Key);
                Add(parameters, now);
                CommitArrays.Add(parameters, NpgsqlDbType.Bigint, limits, limit => (long)limit);
            },
            rows => ReadBatchesAsync(rows, mailboxes.Count));

    /// <summary>Returns <see cref="TakeIfClaimed"/> with its parameters.</summary>
    public static SqlStatement<IReadOnlyList<IReadOnlyList<StoredMessage>>> CreateTake(
        IReadOnlyList<MailboxTake> takes, DateTimeOffset now) => new(
        TakeIfClaimed,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Text, takes, take => take.Key.Service);
            CommitArrays.Add(parameters, NpgsqlDbType.Text, takes, take => take.Key.Key);
            Add(parameters, now);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, takes, take => (long)take.Limit);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, takes, take => take.Claim);
        },
        rows => ReadBatchesAsync(rows, takes.Count));

    /// <inheritdoc cref="IStateDatabase.PostponeAsync"/>
    public Task PostponeAsync(DurableKey key, MessageName message, int tries, DateTimeOffset? due, byte[]? body) => connections.RunAsync(
        Postpone,
        parameters =>
        {
            parameters.Add(new NpgsqlParameter<long> { TypedValue = message.Seq });
            parameters.Add(new NpgsqlParameter<short> { TypedValue = (short)Math.Min(tries, short.MaxValue) });
            parameters.Add(
                new NpgsqlParameter { Value = (object?)due?.UtcDateTime ?? DBNull.Value, NpgsqlDbType = NpgsqlDbType.TimestampTz });
            parameters.Add(new NpgsqlParameter { Value = (object?)message.Id ?? DBNull.Value, NpgsqlDbType = NpgsqlDbType.Uuid });
            Add(parameters, key.Service);
            Add(parameters, key.Key);
            parameters.Add(new NpgsqlParameter { Value = (object?)body ?? DBNull.Value, NpgsqlDbType = NpgsqlDbType.Json });
        },
        _ => Task.FromResult(true));

    /// <inheritdoc cref="IStateDatabase.FindPostponedAsync"/>
    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now) => connections.RunAsync(
        FindPostponed,
        parameters =>
        {
            Add(parameters, key.Service);
            Add(parameters, key.Key);
            Add(parameters, now);
        },
        async rows => await rows.ReadAsync().ConfigureAwait(false) ? rows.GetInt64(0) : (long?)null);

    /// <inheritdoc cref="IStateDatabase.CountMailAsync"/>
    public Task<int> CountMailAsync(DurableKey key, int limit) => connections.RunAsync(
        Count,
        parameters =>
        {
            Add(parameters, key.Service);
            Add(parameters, key.Key);
            parameters.Add(new NpgsqlParameter<long> { TypedValue = limit });
        },
        async rows => await rows.ReadAsync().ConfigureAwait(false) ? (int)rows.GetInt64(0) : 0);

    /// <inheritdoc cref="IStateDatabase.ListMailAsync"/>
    public Task<IReadOnlyList<MessageName>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, long before) =>
        connections.RunAsync<IReadOnlyList<MessageName>>(
            ListMail,
            parameters =>
            {
                Add(parameters, key.Service);
                Add(parameters, key.Key);
                CommitArrays.Add(parameters, NpgsqlDbType.Text, methods, method => method);
                parameters.Add(new NpgsqlParameter<long> { TypedValue = limit });
                parameters.Add(new NpgsqlParameter<long> { TypedValue = before });
            },
            async rows =>
            {
                var names = new List<MessageName>();
                while (await rows.ReadAsync().ConfigureAwait(false))
                {
                    names.Add(new(rows.GetInt64(0), rows.IsDBNull(1) ? null : rows.GetGuid(1)));
                }

                return names;
            });

    /// <inheritdoc cref="IStateDatabase.FindMailAsync"/>
    public Task<MailFound> FindMailAsync(string service, string from) => connections.RunAsync(
        FindMail,
        parameters =>
        {
            Add(parameters, service);
            Add(parameters, from);
        },
        async rows => MailFound.Of(await ReadWaitingAsync(rows, service).ConfigureAwait(false)));

    /// <inheritdoc cref="IStateDatabase.FindNewestMailAsync"/>
    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after) =>
        connections.RunAsync(
            FindNewestMail,
            parameters =>
            {
                Add(parameters, service);
                parameters.Add(new NpgsqlParameter<long> { TypedValue = after });
            },
            rows => ReadWaitingAsync(rows, service));

    /// <inheritdoc cref="IStateDatabase.FindDueAsync"/>
    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until) => connections.RunAsync(
        FindDue,
        parameters =>
        {
            Add(parameters, service);
            Add(parameters, from.Due);
            Add(parameters, from.Key);
            Add(parameters, until);
        },
        async rows =>
        {
            var places = new List<DuePlace>();
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                places.Add(new DuePlace(rows.GetTime(0), rows.GetString(1)));
            }

            return DueFound.Of(service, places);
        });

    /// <inheritdoc cref="IStateDatabase.FindServicesWithMailAsync"/>
    public Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services) => connections.RunAsync(
        FindServicesWithMail,
        parameters => CommitArrays.Add(parameters, NpgsqlDbType.Text, services, service => service),
        ReadServicesAsync);

    /// <inheritdoc cref="IStateDatabase.FindServicesWithDueWorkAsync"/>
    public Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(
        IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) => connections.RunAsync(
        FindServicesWithDueWork,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Text, services, service => service);
            Add(parameters, from);
            Add(parameters, until);
        },
        ReadServicesAsync);

    private static async Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> ReadBatchesAsync(NpgsqlDataReader rows, int count)
    {
        var batches = Enumerable.Range(0, count).Select(_ => new List<StoredMessage>()).ToList();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            batches[(int)rows.GetInt64(0) - 1].Add(ReadMessage(rows, 1));
        }

        return batches;
    }

    private static async Task<IReadOnlyList<WaitingMail>> ReadWaitingAsync(NpgsqlDataReader rows, string service)
    {
        var keys = new List<WaitingMail>();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            keys.Add(new WaitingMail(new DurableKey(service, rows.GetString(0)), rows.GetInt64(1)));
        }

        return keys;
    }

    private static async Task<IReadOnlyList<string>> ReadServicesAsync(NpgsqlDataReader rows)
    {
        var services = new List<string>();
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            services.Add(rows.GetString(0));
        }

        return services;
    }

    private static void Add(NpgsqlParameterCollection parameters, string text) =>
        parameters.Add(new NpgsqlParameter<string> { TypedValue = text });

    private static void Add(NpgsqlParameterCollection parameters, DateTimeOffset time) =>
        parameters.Add(new NpgsqlParameter<DateTime> { TypedValue = time.UtcDateTime, NpgsqlDbType = NpgsqlDbType.TimestampTz });
}
