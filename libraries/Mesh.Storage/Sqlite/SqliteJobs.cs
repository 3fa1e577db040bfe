using Mesh.Storage.Queries;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>The jobs in SQLite. The write lock keeps two takes apart.</summary>
/// <param name="writer">The session for writes.</param>
/// <param name="reader">The session for reads.</param>
/// <param name="waitsForDisk">Decides whether the end of a job waits for the disk, by the same rule as a commit.</param>
internal sealed class SqliteJobs(SqliteSession writer, SqliteSession reader, Func<bool> waitsForDisk) : IJobTables
{
    /// <summary>Does not change the schema version. Times are in milliseconds since 1970.</summary>
    public const string CreateIfMissing = $"""
        create table if not exists mesh_job_end (
          service text not null, key text not null, method text not null, state text not null, attempts integer not null,
          enqueued integer, started integer, ended integer not null, expires integer not null, primary key (service, key));
        create index if not exists mesh_job_end_expires on mesh_job_end (expires);
        create index if not exists {JobRows.QueueIndex} on mesh_message {JobRows.QueueColumns};
        create index if not exists {PostponedRows.FailedIndex} on mesh_message {PostponedRows.FailedColumns};
        """;

    private const string Select =
        $"select {SqliteArchive.Columns} from mesh_message m where service = $0 and seq not in (select value from json_each($1)) and {JobSql.IsFree}";

    private static readonly string ListRows = JobSql.List("$0", "$1", emptyBody: "'{}'");
    private static readonly string IsWorkerKey = $"select {JobSql.IsWorkerKey("$0", "$1", "$2")}";
    private static readonly string HasDueJob = $"select {JobSql.HasDueJob("$0", "$1", "$2")}";

    /// <summary>Applies the end of a job whose row has been deleted.</summary>
    public static void Finish(SqliteSession session, JobEnd end)
    {
        foreach (var duplicate in end.DuplicatesFrom is { } first ? JobRows.FindDuplicates(List(session, end.Key), end.Message.Seq, first) : [])
        {
            session.Execute("delete from mesh_message where seq = $0", duplicate.Message.Seq);
        }

        if (end.Record is { } record)
        {
            session.Execute(
                $"insert into mesh_job_end (service, key, {JobSql.RecordColumns}) values ($0, $1, $2, $3, $4, $5, $6, $7, $8) {JobSql.ReplaceRecord}",
                end.Key.Service, end.Key.Key, record.Method, record.State, record.Attempts, record.Enqueued?.ToUnixTimeMilliseconds(),
                record.Started?.ToUnixTimeMilliseconds(), record.Ended.ToUnixTimeMilliseconds(), record.Expires.ToUnixTimeMilliseconds());
        }
    }

    public Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now) =>
        reader.RunAsync<IReadOnlyList<JobCursor>>(session =>
        [
            .. services.Select(service => new JobCursor(
                FindReady(session, service, from: 0, limit: 1, skipped: []).FirstOrDefault()?.Message.Seq,
                FindDue(session, service, DateTimeOffset.MinValue, now, limit: 1, skipped: []).FirstOrDefault()?.Due)),
        ]);

    public Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take) => writer.WriteAsync<IReadOnlyList<MessageItem>>(isDurable: false, session =>
    {
        var rows = take.From.Due is { } due
            ? FindDue(session, take.Service, due, take.Now, take.Limit, take.Skipped)
            : FindReady(session, take.Service, take.From.Ready!.Value, take.Limit, take.Skipped);
        foreach (var row in rows)
        {
            SqliteMailboxes.Postpone(session, row.Key, row.Message.Name, row.Message.Tries - MessageTries.PerEnd, take.LeaseEnd, body: null);
        }

        return rows;
    });

    public Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves) =>
        writer.WriteAsync<IReadOnlyList<bool>>(isDurable: false, session => [.. moves.Select(move => TryMove(session, move))]);

    public Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends) =>
        writer.WriteAsync<IReadOnlyList<bool>>(waitsForDisk(), session => [.. ends.Select(end => TryEnd(session, end))]);

    public Task<IReadOnlyList<string>> FindWorkerKeysAsync(string service, IReadOnlyList<string> keys, DateTimeOffset leasesAfter) =>
        reader.RunAsync<IReadOnlyList<string>>(session =>
            [.. keys.Where(key => session.First(IsWorkerKey, row => row.GetBoolean(0), service, key, leasesAfter.ToUnixTimeMilliseconds()))]);

    public Task<IReadOnlyList<string>> FindKeysWithDueJobsAsync(string service, IReadOnlyList<string> keys, DateTimeOffset now) =>
        reader.RunAsync<IReadOnlyList<string>>(session =>
            [.. keys.Where(key => session.First(HasDueJob, row => row.GetBoolean(0), service, key, now.ToUnixTimeMilliseconds()))]);

    public Task<IReadOnlyList<MessageItem>> ListAsync(DurableKey key) => reader.RunAsync<IReadOnlyList<MessageItem>>(session => List(session, key));

    public Task<JobRecord?> FindRecordAsync(DurableKey key) => reader.RunAsync(session =>
        session.First($"select {JobSql.RecordColumns} from mesh_job_end where service = $0 and key = $1", ReadRecord, key.Service, key.Key));

    public Task<IReadOnlyList<ScannedRecord>> SearchRecordsAsync(JobRecordSearch search) => reader.RunAsync<IReadOnlyList<ScannedRecord>>(
        session => session.All(
            JobRecordSql.Search(first: 0),
            row => new ScannedRecord(new(row.GetString(7), row.GetString(8)), ReadRecord(row), row.GetInt64(9)),
            search.ExpiresAfter.ToUnixTimeMilliseconds(), search.ExpiresBefore.ToUnixTimeMilliseconds(), search.KeyBefore.Service,
            search.KeyBefore.Key, search.Limit, search.ScanLimit, search.Service, search.Method, search.State));

    public Task<IReadOnlyList<string>> ListRunKeysAsync(RunKeyRange range)
    {
        const string Suffix = "substr(key, length($1) + 1)";
        var isRunKey = $"{Suffix} glob '{RunKeyRange.OccurrencePattern}' or {Suffix} glob '{RunKeyRange.ManualPattern}'";
        var sql = JobSql.ListRunKeys("$0", "$1", "$2", isRunKey, hasRecords: true);
        return reader.RunAsync(session => range.Merge(session.All(sql, row => row.GetString(0), range.Service, range.Prefix, range.Limit)));
    }

    public Task<bool> RemoveExpiredAsync(DateTimeOffset now) => writer.WriteAsync(isDurable: false, session => session.Execute(
        "delete from mesh_job_end where rowid in (select rowid from mesh_job_end where expires <= $0 order by expires limit $1)",
        now.ToUnixTimeMilliseconds(), IJobTables.RemovalBatch) == IJobTables.RemovalBatch);

    private static List<MessageItem> List(SqliteSession session, DurableKey key) =>
        session.All(ListRows, SqliteArchive.ReadMessage, key.Service, key.Key);

    private static List<MessageItem> FindReady(SqliteSession session, string service, long from, int limit, long[] skipped) =>
        session.All($"{Select} and not parked and seq >= $2 order by seq limit $3", SqliteArchive.ReadMessage, service, ToJson(skipped), from, limit);

    private static List<MessageItem> FindDue(
        SqliteSession session, string service, DateTimeOffset from, DateTimeOffset until, int limit, long[] skipped) =>
        session.All(
            $"{Select} and due >= $2 and due <= $3 order by due, key limit $4",
            SqliteArchive.ReadMessage,
            service, ToJson(skipped), from.ToUnixTimeMilliseconds(), until.ToUnixTimeMilliseconds(), limit);

    private static string ToJson(long[] numbers) => $"[{string.Join(',', numbers)}]";

    private static bool TryMove(SqliteSession session, JobMove move) => session.Execute(
        "update mesh_message set tries = $3, due = $4, body = coalesce(cast($5 as text), body) "
        + "where seq = $0 and id is $1 and parked and (due = $2 or (due is $4 and tries = $3))",
        move.Message.Seq, SqliteReplies.Bytes(move.Message.Id), move.From.ToUnixTimeMilliseconds(), move.Tries,
        move.Due?.ToUnixTimeMilliseconds(), move.Body) > 0;

    private static bool TryEnd(SqliteSession session, JobEnd end)
    {
        var count = session.Execute(
            "delete from mesh_message where seq = $0 and id is $1 and (tries >= 0 or not $2)",
            end.Message.Seq, SqliteReplies.Bytes(end.Message.Id), end.KeepsStarted);
        if (count > 0)
        {
            Finish(session, end);
        }

        return count > 0;
    }

    private static JobRecord ReadRecord(SqliteDataReader row) => new(
        row.GetString(0), row.GetString(1), row.GetInt32(2), SqliteArchive.TimeOf(row, 3), SqliteArchive.TimeOf(row, 4),
        SqliteArchive.TimeOf(row, 5)!.Value, SqliteArchive.TimeOf(row, 6)!.Value);
}
