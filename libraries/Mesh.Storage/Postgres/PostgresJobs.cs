using Mesh.Storage.Queries;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>The jobs in PostgreSQL. Thread-safe.</summary>
internal sealed class PostgresJobs(PostgresConnections connections) : IJobTables
{
    private const string Move = $"""
        {PostgresStatements.Unsynced}
        update mesh_message m set tries = i.tries, due = i.due, body = coalesce(i.body, m.body)
          from unsynced, unnest($1, $2, $3, $4, $5, $6) with ordinality as i(seq, id, expected, tries, due, body, n)
         where m.seq = any (array[i.seq]) and m.id is not distinct from i.id
           and case when m.parked then m.due = i.expected or (m.due is not distinct from i.due and m.tries = i.tries) end
        returning i.n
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

    private static readonly string FindFree = $"""
        select (select seq {FromReady("s.name", "0")} limit 1), (select due {FromDue("s.name", "'-infinity'", "$2")} limit 1)
          from unnest($1) with ordinality as s(name, n) order by s.n
        """;

    private static readonly string TakeReady = CreateTake(FromReady("$1", "$5", NotSkipped));
    private static readonly string TakeDue = CreateTake(FromDue("$1", "$5", "$6", NotSkipped));
    private static readonly string EndWithRecords = CreateEnd(hasRecords: true);
    private static readonly string EndWithoutRecords = CreateEnd(hasRecords: false);
    private static readonly string List = JobSql.List("$1", "$2", emptyBody: "'{}'::json");
    private static readonly string FindWorkerKeys = $"select k.name from unnest($2) as k(name) where {JobSql.IsWorkerKey("$1", "k.name", "$3")}";
    private static readonly string FindKeysWithDueJobs = $"select k.name from unnest($2) as k(name) where {JobSql.HasDueJob("$1", "k.name", "$3")}";

    private volatile bool _hasQueue;
    private volatile bool _hasRecords;

    public bool HasQueue => _hasQueue;

    public bool HasRecords => _hasRecords;

    public bool HasClock => true;

    public async Task<DateTimeOffset> ReadClockAsync() =>
        (await connections.QueryAsync("select clock_timestamp()", [], row => row.GetTime(0)).ConfigureAwait(false))[0];

    /// <summary>Finds out which of the optional objects can be used.</summary>
    public async Task InspectAsync()
    {
        var rows = await connections.QueryAsync(PostgresJobSchema.ReadAccess, [], row => (row.GetBoolean(0), row.GetBoolean(1)))
            .ConfigureAwait(false);
        (_hasQueue, _hasRecords) = rows[0];
    }

    public async Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now) => await connections
        .QueryAsync(FindFree, [services.ToArray(), now.UtcDateTime], row => new JobCursor(row.GetFieldValue<long?>(0), row.GetTimeOrNull(1)))
        .ConfigureAwait(false);

    public async Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take)
    {
        object[] range = take.From.Due is { } due ? [due.UtcDateTime, take.Now.UtcDateTime] : [take.From.Ready!.Value];
        return await connections.QueryAsync(
            take.From.Due is null ? TakeReady : TakeDue,
            [take.Service, (long)take.Limit, take.LeaseEnd.UtcDateTime, take.Skipped, .. range],
            PostgresArchive.ReadMessage).ConfigureAwait(false);
    }

    public Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves) => connections.RunAsync(
        Move,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, moves, move => move.Message.Seq);
            CommitArrays.Add(parameters, NpgsqlDbType.Uuid, moves, move => move.Message.Id);
            CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, moves, move => move.From.UtcDateTime);
            CommitArrays.Add(parameters, NpgsqlDbType.Smallint, moves, move => (short)move.Tries);
            CommitArrays.Add(parameters, NpgsqlDbType.TimestampTz, moves, move => move.Due?.UtcDateTime);
            CommitArrays.Add(parameters, NpgsqlDbType.Json, moves, move => move.Body);
        },
        rows => PostgresDatabase.ReadPlacesAsync(rows, moves.Count));

    public Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends) => connections.RunAsync(
        _hasRecords ? EndWithRecords : EndWithoutRecords,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, ends, end => end.Message.Seq);
            CommitArrays.Add(parameters, NpgsqlDbType.Uuid, ends, end => end.Message.Id);
            CommitArrays.Add(parameters, NpgsqlDbType.Boolean, ends, end => end.KeepsStarted);
            JobEndCommit.AddParameters(parameters, ends);
        },
        rows => PostgresDatabase.ReadPlacesAsync(rows, ends.Count));

    public async Task<IReadOnlyList<string>> FindWorkerKeysAsync(string service, IReadOnlyList<string> keys, DateTimeOffset leasesAfter) =>
        await connections.QueryAsync(FindWorkerKeys, [service, keys.ToArray(), leasesAfter.UtcDateTime], row => row.GetString(0))
            .ConfigureAwait(false);

    public async Task<IReadOnlyList<string>> FindKeysWithDueJobsAsync(string service, IReadOnlyList<string> keys, DateTimeOffset now) =>
        await connections.QueryAsync(FindKeysWithDueJobs, [service, keys.ToArray(), now.UtcDateTime], row => row.GetString(0))
            .ConfigureAwait(false);

    public async Task<IReadOnlyList<MessageItem>> ListAsync(DurableKey key) =>
        await connections.QueryAsync(List, [key.Service, key.Key], PostgresArchive.ReadMessage).ConfigureAwait(false);

    public async Task<JobRecord?> FindRecordAsync(DurableKey key)
    {
        const string Find = $"select {JobSql.RecordColumns} from mesh_job_end where service = $1 and key = $2";
        return _hasRecords ? (await connections.QueryAsync(Find, [key.Service, key.Key], ReadRecord).ConfigureAwait(false)).FirstOrDefault() : null;
    }

    public async Task<IReadOnlyList<ScannedRecord>> SearchRecordsAsync(JobRecordSearch search) => !_hasRecords ? [] : await connections.QueryAsync(
        JobRecordSql.Search(first: 1),
        [
            search.ExpiresAfter.UtcDateTime, search.ExpiresBefore.UtcDateTime, search.KeyBefore.Service, search.KeyBefore.Key,
            (long)search.Limit, (long)search.ScanLimit, search.Service, search.Method, search.State,
        ],
        row => new ScannedRecord(new(row.GetString(7), row.GetString(8)), ReadRecord(row), row.GetInt64(9))).ConfigureAwait(false);

    public async Task<IReadOnlyList<string>> ListRunKeysAsync(RunKeyRange range)
    {
        var sql = JobSql.ListRunKeys("$1", "$2", "$3", $"substr(key, length($2) + 1) ~ '{RunKeyRange.Pattern}'", _hasRecords);
        return range.Merge(
            await connections.QueryAsync(sql, [range.Service, range.Prefix, (long)range.Limit], row => row.GetString(0)).ConfigureAwait(false));
    }

    public async Task<bool> RemoveExpiredAsync(DateTimeOffset now) => _hasRecords
        && await connections.QueryAsync(RemoveExpired, [now.UtcDateTime, (long)IJobTables.RemovalBatch], row => row.GetInt64(0))
            .ConfigureAwait(false) is [IJobTables.RemovalBatch];

    /// <summary>With <c>service = …</c>, the primary key would also have this order.</summary>
    private static string FromReady(string service, string from, string filter = "") =>
        $"from mesh_message m where (service, seq) >= ({service}, {from}) and service <= {service} and not parked and {JobSql.IsFree} "
        + $"{filter} order by service, seq";

    private static string FromDue(string service, string from, string until, string filter = "") =>
        $"from mesh_message m where service = {service} and due between {from} and {until} and {JobSql.IsFree} {filter} order by due, key";

    /// <summary>The selection is materialized. If the planner ran it again for each row, the take could exceed its limit.</summary>
    private static string CreateTake(string source) => $"""
        {PostgresStatements.Unsynced}, free as materialized (select seq, tries, due, parked {source} limit $2 for update skip locked)
        update mesh_message m set tries = free.tries - 100, due = $3, parked = true from unsynced, free where m.seq = any (array[free.seq])
        returning m.seq, m.method, m.body, free.tries::integer, m.id, m.service, m.key, free.due, free.parked
        """;

    private static string CreateEnd(bool hasRecords) => $"""
        with done as (
          delete from mesh_message m using unnest($1, $2, $3) with ordinality as i(seq, id, keeps_started, n)
           where m.seq = any (array[i.seq]) and m.id is not distinct from i.id and (m.tries >= 0 or not i.keeps_started)
          returning i.n
        )
        {JobEndCommit.GetSql(first: 4, hasRecords, "e.n = any (array(select n from done))")}
        select n from done
        """;

    private static JobRecord ReadRecord(NpgsqlDataReader row) => new(
        row.GetString(0), row.GetString(1), row.GetInt32(2), row.GetTimeOrNull(3), row.GetTimeOrNull(4), row.GetTime(5), row.GetTime(6));
}
