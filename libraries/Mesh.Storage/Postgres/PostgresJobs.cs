using Mesh.Storage.Queries;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The jobs in PostgreSQL. Thread-safe.</summary>
internal sealed class PostgresJobs(PostgresConnections connections) : IJobTables
{
    /// <summary>A move that is repeated finds its row, and leaves the values of the row as they are.</summary>
    public const string Move = $"""
        {PostgresStatements.Unsynced}
        update mesh_message m
           set state = i.state, due = i.due, lease_until = i.lease_until,
               failures = case m.lease_until when i.lease then i.failures else m.failures end,
               crashes = case m.lease_until when i.lease then i.crashes else m.crashes end,
               refused = case m.lease_until when i.lease then i.refused else m.refused end,
               error = coalesce(case m.lease_until when i.lease then i.error end, m.error),
               envelope = coalesce(case m.lease_until when i.lease then i.envelope end, m.envelope)
          from unsynced, unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) with ordinality as i(seq, id, lease, {PostgresRows.UpdateColumns}, n)
         where m.seq = any (array[i.seq]) and m.id is not distinct from i.id
           and (m.lease_until = i.lease or (m.state, m.due, m.lease_until) is not distinct from (i.state, i.due, i.lease_until))
        returning i.n
        """;

    /// <summary>
    /// Locks the held jobs of the name by key, as a group does. A statement that has waited for a lock checks that row again, and so
    /// sees that its job has yielded.
    /// </summary>
    public const string Yield = $"""
        {PostgresStatements.Unsynced}, held as materialized (
          select seq from mesh_message
           where service = $1 and name = $2 and {RowSql.MessageKey} is null and {RowSql.IsNamed} and kind = 'job' and {RowSql.IsHeld}
           order by key for update
        )
        update mesh_message set state = 'scheduled', due = $6, lease_until = null from unsynced
         where seq = $4 and id is not distinct from $5 and service = $1 and key = $3 and (select count(*) from held where seq <> $4) > 0
        returning 1
        """;

    /// <summary>With <c>service = $1</c>, the primary key would also have this order.</summary>
    public const string Rescue = $"""
        {PostgresStatements.Unsynced}
        update mesh_message
           set lease_until = null, state = case state when 'running' then 'queued' else state end, crashes = crashes + (state = 'running')::integer,
               due = {JobSql.DueAfterRescue}
          from unsynced where seq = any (array(
            select seq from mesh_message
             where service between $1 and $1 and {RowSql.IsLeased} and lease_until <= $2 and seq not in (select unnest($3))
             order by service, seq limit $4 for update skip locked))
        returning key
        """;

    private const string RemoveExpired = $"""
        {PostgresStatements.Unsynced}, removed as (
          delete from mesh_job_end using unsynced where ctid = any (array(
            select ctid from mesh_job_end where expires <= least($1, now()) order by expires limit $2 for update skip locked))
          returning 1
        )
        select count(*) from removed
        """;

    /// <summary>The planner turns the subquery into a hash table, so a long list costs no more for each row than a short list.</summary>
    private const string NotSkipped = "and seq not in (select unnest($4))";

    public static readonly string FindFree = $"""
        select (select seq {FromReady("s.name", "0")} limit 1), (select due {FromDue("s.name", "'-infinity'", "$2")} limit 1)
          from unnest($1) with ordinality as s(name, n) order by s.n
        """;

    public static readonly string TakeReady = CreateTake(FromReady("$1", "$5", NotSkipped));
    public static readonly string TakeDue = CreateTake(FromDue("$1", "$5", "$6", NotSkipped));

    private static readonly string End = $"""
        with done as (
          delete from mesh_message m using unnest($1, $2, $3) with ordinality as i(seq, id, keeps_started, n)
           where m.seq = any (array[i.seq]) and m.id is not distinct from i.id and not (i.keeps_started and {RowSql.IsHeld})
          returning i.n
        )
        {JobRecordCommit.GetSql(first: 4, "e.n = any (array(select n from done))")}
        select n from done
        """;

    public bool HasClock => true;

    public async Task<DateTimeOffset> ReadClockAsync() =>
        (await connections.QueryAsync("select clock_timestamp()", [], row => row.GetTime(0)).ConfigureAwait(false))[0];

    public async Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now) => await connections
        .QueryAsync(FindFree, [services.ToArray(), now.UtcDateTime], row => new JobCursor(row.GetFieldValue<long?>(0), row.GetTimeOrNull(1)))
        .ConfigureAwait(false);

    public async Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take)
    {
        object[] range = take.From.Due is { } due ? [due.UtcDateTime, take.Now.UtcDateTime] : [take.From.Ready!.Value];
        return await connections.QueryAsync(
            take.From.Due is null ? TakeReady : TakeDue,
            [take.Service, (long)take.Limit, take.LeaseEnd.UtcDateTime, take.Skipped, .. range],
            PostgresRows.ReadItem).ConfigureAwait(false);
    }

    public Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves) => connections.RunAsync(
        Move,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, moves, move => move.Message.Seq);
            CommitArrays.Add(parameters, NpgsqlDbType.Uuid, moves, move => move.Message.Id);
            CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, moves, move => move.Lease.UtcDateTime);
            PostgresRows.AddUpdates(parameters, [.. moves.Select(move => move.Update)]);
        },
        rows => PostgresDatabase.ReadPlacesAsync(rows, moves.Count));

    public Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends) => connections.RunAsync(
        End,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, ends, end => end.Message.Seq);
            CommitArrays.Add(parameters, NpgsqlDbType.Uuid, ends, end => end.Message.Id);
            CommitArrays.Add(parameters, NpgsqlDbType.Boolean, ends, end => end.KeepsStarted);
            JobRecordCommit.AddParameters(parameters, [.. ends.Select(end => (end.Key, end.Record))]);
        },
        rows => PostgresDatabase.ReadPlacesAsync(rows, ends.Count));

    public async Task<IReadOnlyList<string>> RescueAsync(string service, DateTimeOffset endedBy, long[] alive) =>
        await connections.QueryAsync(Rescue, [service, endedBy, alive, (long)IJobTables.PageSize], row => row.GetString(0)).ConfigureAwait(false);

    public async Task<bool> YieldAsync(DurableKey key, MessageName job, string label, DateTimeOffset due)
    {
        var id = new NpgsqlParameter { Value = (object?)job.Id ?? DBNull.Value, NpgsqlDbType = NpgsqlDbType.Uuid };
        return await connections.QueryAsync(Yield, [key.Service, label, key.Key, job.Seq, id, due], _ => true).ConfigureAwait(false) is [_];
    }

    public async Task<IReadOnlyList<string>> FindNewAsync(string service, string from) =>
        await connections.QueryAsync(PostgresAdmissions.FindNew, [service, from], row => row.GetString(0)).ConfigureAwait(false);

    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> ListAsync(IReadOnlyList<RowListing> keys) =>
        connections.RunAsync(PostgresAdmissions.CreateList(keys));

    public Task<IReadOnlyList<bool>> AdmitAsync(IReadOnlyList<Admission> admissions) =>
        connections.RunAsync(PostgresAdmissions.CreateAdmit(admissions));

    public async Task<JobRecord?> FindRecordAsync(DurableKey key)
    {
        const string Find = $"select {JobSql.RecordColumns} from mesh_job_end where service = $1 and key = $2";
        return (await connections.QueryAsync(Find, [key.Service, key.Key], ReadRecord).ConfigureAwait(false)).FirstOrDefault();
    }

    public async Task<IReadOnlyList<ScannedRecord>> SearchRecordsAsync(JobRecordSearch search) => await connections.QueryAsync(
        JobRecordSql.Search(first: 1),
        [
            search.ExpiresAfter.UtcDateTime, search.ExpiresBefore.UtcDateTime, search.KeyBefore.Service, search.KeyBefore.Key,
            (long)search.Limit, (long)search.ScanLimit, search.Service, search.Method, search.State,
        ],
        row => new ScannedRecord(new(row.GetString(7), row.GetString(8)), ReadRecord(row), row.GetInt64(9))).ConfigureAwait(false);

    public async Task<IReadOnlyList<string>> ListRunKeysAsync(RunKeyRange range)
    {
        var sql = JobSql.ListRunKeys("$1", "$2", "$3", $"substr(key, length($2) + 1) ~ '{RunKeyRange.Pattern}'");
        return range.Merge(
            await connections.QueryAsync(sql, [range.Service, range.Prefix, (long)range.Limit], row => row.GetString(0)).ConfigureAwait(false));
    }

    public async Task<bool> RemoveExpiredAsync(DateTimeOffset now) =>
        await connections.QueryAsync(RemoveExpired, [now.UtcDateTime, (long)IJobTables.RemovalBatch], row => row.GetInt64(0))
            .ConfigureAwait(false) is [IJobTables.RemovalBatch];

    /// <summary>With <c>service = …</c>, the primary key would also have this order.</summary>
    private static string FromReady(string service, string from, string filter = "") =>
        $"from mesh_message m where (service, seq) >= ({service}, {from}) and service <= {service} and {RowSql.IsReadyJob} "
        + $"and {JobSql.IsFree} {filter} order by service, seq";

    private static string FromDue(string service, string from, string until, string filter = "") =>
        $"from mesh_message m where service = {service} and due between {from} and {until} and {JobSql.IsFree} {filter} order by due, key";

    /// <summary>The selection is materialized. If the planner ran it again for each row, the take could exceed its limit.</summary>
    private static string CreateTake(string source) => $"""
        {PostgresStatements.Unsynced}, free(number, state, due) as materialized (select seq, state, due {source} limit $2 for update skip locked)
        update mesh_message m set state = case crashes when 0 then 'running' else 'queued' end, due = null, lease_until = $3
          from unsynced, free where m.seq = any (array[free.number])
        returning args, free.state, free.due, null::timestamptz, {PostgresRows.OtherColumns}, service, key
        """;

    private static JobRecord ReadRecord(NpgsqlDataReader row) => new(
        row.GetString(0), row.GetString(1), row.GetInt32(2), row.GetTimeOrNull(3), row.GetTimeOrNull(4), row.GetTime(5), row.GetTime(6));
}
