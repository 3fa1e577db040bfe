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
    /// Retries and scheduled rows have separate searches, so that many due messages cannot hide an earlier message's retry.
    /// </remarks>
    public const string Take = $"{TakeFrom} unnest($1, $2, $4, $5) with ordinality as k(service, key, most, skips_jobs, n) {TakeBatches}";

    /// <summary>The take of <see cref="IPipelinedTakes"/>. The scalar subquery can use only the primary key.</summary>
    public const string TakeIfClaimed = $"""
        {TakeFrom} (
          select * from unnest($1, $2, $4, $5, $6) with ordinality as i(service, key, most, skips_jobs, claim, n)
           where (select s.claim = i.claim and (s.wake is null or s.wake > $3)
                    from mesh_state s where s.service = i.service and s.key = i.key)
        ) as k {TakeBatches}
        """;

    public const string Update = $"""
        {PostgresStatements.Unsynced}
        update mesh_message m set {PostgresRows.SetColumns}
          from unsynced, unnest($5, $6, $7, $8, $9, $10, $11, $12) as i({PostgresRows.UpdateColumns})
         where seq = $1 and id is not distinct from $2 and service = $3 and key = $4
        """;

    /// <summary>See <see cref="Take"/> for the pair.</summary>
    public const string FindPostponed = $"""
        select seq from mesh_message where service = $1 and key = $2 and lane = 'retrying' and (due, 0) > ($3, 0) and kind = 'message' and not refused
        union all
        select seq from mesh_message where service = $1 and key = $2 and {RowSql.IsFailed} and kind = 'message' and not refused
        limit 1
        """;

    public static readonly string Count = $"select count(*) from ({RowSql.SelectAll("1", "service = $1 and key = $2")} limit $3) as few";

    /// <summary>Goes from key to key in the index, however many messages each of them has.</summary>
    public static readonly string FindMail = CreateFindMail(filter: "");

    public static readonly string FindMailWithoutJobs = CreateFindMail(RowSql.OnlyMessages);

    /// <summary>Filters after the limit, so that the cost does not depend on the messages of other services.</summary>
    public const string FindNewestMail = $"""
        select key, seq from (select service, key, seq, lane, due from mesh_message where seq > $2 order by seq desc limit 1000) as newest
         where service = $1 and {IsWaiting} order by seq desc
        """;

    public static readonly string FindDue = CreateFindDue(filter: "");

    public static readonly string FindDueWithoutJobs = CreateFindDue(RowSql.OnlyMessages);

    /// <summary>Reads at most one index entry for each service. With <c>exists</c>, the planner could read a whole index instead.</summary>
    public const string FindServicesWithMail = $"""
        select s.name from unnest($1) as s(name)
         where (select seq from mesh_message where service = s.name and {RowSql.IsReady} order by key, seq limit 1) is not null
        """;

    /// <inheritdoc cref="FindServicesWithMail"/>
    public const string FindServicesWithDueWork = $"""
        select s.name from unnest($1) as s(name)
         where (select wake from mesh_state where service = s.name and wake between $2 and $3 order by wake, key limit 1) is not null
            or (select due from mesh_message where service = s.name and due between $2 and $3 order by due, key limit 1) is not null
            or (select key from mesh_message where service = s.name and {RowSql.IsNew} order by key limit 1) is not null
            or (select seq from mesh_message where service between s.name and s.name and {RowSql.IsLeased} order by service, seq limit 1) is not null
        """;

    /// <summary>Only the ready rows are in the order of their numbers. The other rows of the key are sorted.</summary>
    public const string ListMail = $"""
        select {PostgresRows.ColumnsWithoutArgs} from mesh_message where seq = any (array(
          (select seq from mesh_message
            where service = $1 and key between $2 and $2 and {RowSql.IsReady} and {IsListed} order by key, seq limit $4)
          union all select seq from mesh_message where service = $1 and key = $2 and {RowSql.IsNew} and {IsListed}
          union all select seq from mesh_message where service = $1 and key = $2 and {RowSql.IsSetAside} and {IsListed}))
         order by seq limit $4
        """;

    private const string IsListed = "kind <> 'cancellation' and method = any ($3) and (scheduled_for is not null) = $5";

    /// <summary>A ready row that has a due time is found by that time.</summary>
    private const string IsWaiting = $"{RowSql.IsReady} and due is null";

    /// <summary>Each step of a plan costs time for each of its columns, so the search returns only the addresses of the rows.</summary>
    private const string TakeFrom = $"{PostgresStatements.Unsynced}, found as materialized (select m.address, k.n from unsynced,";

    private const string RowsOfMailbox = """
        select seq, ctid as address, octet_length(args::text) as size from mesh_message
         where service = k.service and (kind <> 'job' or not k.skips_jobs)
        """;

    /// <inheritdoc cref="MailboxBatch.BecomesRunning"/>
    private const string BecomesRunning = "crashes = 0 and (state in ('queued', 'retrying') or (state = 'scheduled' and kind = 'job'))";

    // Somebody may change a row after this statement's snapshot. The update then skips that row, and so does the result.
    private const string TakeBatches = $"""
            cross join lateral (
              select address, sum(size) over (order by seq rows unbounded preceding) - size as earlier_bytes
                from (({RowsOfMailbox} and key between k.key and k.key and {RowSql.IsReady} and (due is null or due <= $3)
                        order by key, seq limit k.most)
                      union all
                      ({RowsOfMailbox} and key = k.key and lane = 'retrying' and (due, 0) <= ($3, 0) order by due, seq limit 256)
                      union all
                      ({RowsOfMailbox} and key = k.key and lane = 'scheduled' and (due, 0) <= ($3, 0) order by due, seq limit 256)) as waiting
               order by seq limit k.most
            ) m
           where m.earlier_bytes < 262144
        ), started as (
          update mesh_message set state = 'running'
           where ctid = any (array(select address from found)) and {BecomesRunning} and lease_until is null and (due is null or due <= $3)
          returning seq
        )
        select {PostgresRows.Columns}, n from found join mesh_message m on m.ctid = found.address
         where seq in (select seq from started) or not ({BecomesRunning})
        """;

    /// <inheritdoc cref="IStateDatabase.TakeAsync"/>
    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now) =>
        connections.RunAsync(
            Take,
            parameters =>
            {
                CommitArrays.Add(parameters, NpgsqlDbType.Text, mailboxes, mailbox => mailbox.Key.Service);
                CommitArrays.Add(parameters, NpgsqlDbType.Text, mailboxes, mailbox => mailbox.Key.Key);
                Add(parameters, now);
                CommitArrays.Add(parameters, NpgsqlDbType.Bigint, mailboxes, mailbox => (long)mailbox.Limit);
                CommitArrays.Add(parameters, NpgsqlDbType.Boolean, mailboxes, mailbox => mailbox.SkipsJobs);
            },
            rows => PostgresRows.ReadListsAsync(rows, mailboxes.Count));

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
            CommitArrays.Add(parameters, NpgsqlDbType.Boolean, takes, take => take.SkipsJobs);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, takes, take => take.Claim);
        },
        rows => PostgresRows.ReadListsAsync(rows, takes.Count));

    /// <inheritdoc cref="IStateDatabase.UpdateAsync"/>
    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update) => connections.RunAsync(
        Update,
        parameters =>
        {
            parameters.Add(new NpgsqlParameter<long> { TypedValue = message.Seq });
            parameters.Add(new NpgsqlParameter { Value = (object?)message.Id ?? DBNull.Value, NpgsqlDbType = NpgsqlDbType.Uuid });
            Add(parameters, key.Service);
            Add(parameters, key.Key);
            PostgresRows.AddUpdates(parameters, [update]);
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
    public async Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        await connections.QueryAsync(ListMail, [key.Service, key.Key, methods.ToArray(), (long)limit, areDelayed], PostgresRows.ReadMessage)
            .ConfigureAwait(false);

    /// <inheritdoc cref="IStateDatabase.FindMailAsync"/>
    public Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false) => connections.RunAsync(
        skipsJobs ? FindMailWithoutJobs : FindMail,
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
    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) => connections.RunAsync(
        skipsJobs ? FindDueWithoutJobs : FindDue,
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

    private static string CreateFindMail(string filter) => $"""
        with recursive found as (
          (select key, seq, 1 as n from mesh_message where service = $1 and key >= $2 and {IsWaiting} {filter} order by key, seq limit 1)
          union all
          select next.key, next.seq, found.n + 1
            from found cross join lateral (
              select key, seq from mesh_message where service = $1 and key > found.key and {IsWaiting} {filter} order by key, seq limit 1) as next
           where found.n <= 1000
        )
        select key, seq from found
        """;

    private static string CreateFindDue(string filter) => $"""
        select due, key from (
          (select wake as due, key from mesh_state
            where service = $1 and (wake, key) >= ($2, $3) and wake <= $4 order by wake, key limit 1001)
          union all
          (select due, key from mesh_message
            where service = $1 and (due, key) >= ($2, $3) and due <= $4 {filter} order by due, key limit 1001)
        ) as places order by due, key limit 1001
        """;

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
