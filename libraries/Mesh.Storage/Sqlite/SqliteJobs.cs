using Mesh.Storage.Queries;
using Microsoft.Data.Sqlite;

namespace Mesh.Storage.Sqlite;

/// <summary>The jobs in SQLite. The write lock keeps two takes apart.</summary>
/// <param name="writer">The session for writes.</param>
/// <param name="reader">The session for reads.</param>
/// <param name="waitsForDisk">Decides whether the end of a job waits for the disk, by the same rule as a commit.</param>
internal sealed class SqliteJobs(SqliteSession writer, SqliteSession reader, Func<bool> waitsForDisk) : IJobTables
{
    private const string SelectFree =
        $"select {RowSql.Columns} from mesh_message m where service = $0 and seq not in (select value from json_each($1)) and {JobSql.IsFree}";


    /// <summary>Replaces the record of a key's job. Does nothing without a record.</summary>
    public static void Record(SqliteSession session, DurableKey key, JobRecord? record)
    {
        if (record is not null)
        {
            session.Execute(
                $"insert into mesh_job_end (service, key, {JobSql.RecordColumns}) values ($0, $1, $2, $3, $4, $5, $6, $7, $8) {JobSql.ReplaceRecord}",
                key.Service, key.Key, record.Method, record.State, record.Attempts, record.Enqueued?.ToUnixTimeMilliseconds(),
                record.Started?.ToUnixTimeMilliseconds(), record.Ended.ToUnixTimeMilliseconds(), record.Expires.ToUnixTimeMilliseconds());
        }
    }

    public Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now) =>
        reader.RunAsync<IReadOnlyList<JobCursor>>(session =>
        [
            .. services.Select(service => new JobCursor(
                FindReady(session, service, from: 0, limit: 1, skipped: []).FirstOrDefault()?.Message.Seq,
                FindDue(session, service, DateTimeOffset.MinValue, now, limit: 1, skipped: []).FirstOrDefault()?.Message.Due)),
        ]);

    public Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take) => writer.WriteAsync<IReadOnlyList<MessageItem>>(isDurable: false, session =>
    {
        var rows = take.From.Due is { } due
            ? FindDue(session, take.Service, due, take.Now, take.Limit, take.Skipped)
            : FindReady(session, take.Service, take.From.Ready!.Value, take.Limit, take.Skipped);
        foreach (var row in rows)
        {
            session.Execute(
                "update mesh_message set state = iif(crashes = 0, 'running', 'queued'), due = null, lease_until = $1 where seq = $0",
                row.Message.Seq, take.LeaseEnd.ToUnixTimeMilliseconds());
        }

        return rows;
    });

    public Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves) =>
        writer.WriteAsync<IReadOnlyList<bool>>(isDurable: false, session => [.. moves.Select(move => TryMove(session, move))]);

    public Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends) =>
        writer.WriteAsync<IReadOnlyList<bool>>(waitsForDisk(), session => [.. ends.Select(end => TryEnd(session, end))]);

    public Task<IReadOnlyList<string>> RescueAsync(string service, DateTimeOffset endedBy, long[] alive) =>
        writer.WriteAsync<IReadOnlyList<string>>(isDurable: false, session => session.All(
            $"""
            update mesh_message set lease_until = null, state = iif(state = 'running', 'queued', state), crashes = crashes + (state = 'running'),
                   due = {JobSql.DueAfterRescue}
             where seq in (select seq from mesh_message
                            where service = $0 and {RowSql.IsLeased} and lease_until <= $1 and seq not in (select value from json_each($2))
                            order by seq limit $3)
            returning key
            """,
            row => row.GetString(0),
            service, endedBy.ToUnixTimeMilliseconds(), ToJson(alive), IJobTables.PageSize));

    public Task<bool> YieldAsync(DurableKey key, MessageName job, string label, DateTimeOffset due) =>
        writer.WriteAsync(isDurable: false, session => session.Execute(
            $"""
            update mesh_message set state = 'scheduled', due = $5, lease_until = null
             where {SqliteStatements.MessageCondition}
               and exists (select 1 from mesh_message where service = $2 and name = $4 and {RowSql.IsNamed}
                              and {RowSql.MessageKey} is null and kind = 'job' and seq <> $0 and {RowSql.IsHeld})
            """,
            job.Seq, SqliteReplies.Bytes(job.Id), key.Service, key.Key, label, due.ToUnixTimeMilliseconds()) > 0);

    public Task<IReadOnlyList<string>> FindNewAsync(string service, string from) => reader.RunAsync<IReadOnlyList<string>>(session => session.All(
        $"select distinct key from mesh_message where service = $0 and key >= $1 and {RowSql.IsNew} order by key limit $2",
        row => row.GetString(0),
        service, from, IJobTables.PageSize));

    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> ListAsync(IReadOnlyList<RowListing> keys) =>
        reader.ReadAsync<IReadOnlyList<IReadOnlyList<StoredMessage>>>(
            session => [.. keys.Select(listing => SqliteAdmissions.List(session, listing))]);

    /// <remarks>An admission need not wait for the disk, because the new rows of a lost admission are admitted again.</remarks>
    public Task<IReadOnlyList<bool>> AdmitAsync(IReadOnlyList<Admission> admissions) => writer.WriteAsync<IReadOnlyList<bool>>(
        isDurable: false, session => [.. admissions.Select(admission => SqliteAdmissions.TryAdmit(session, admission))]);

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
        var sql = JobSql.ListRunKeys("$0", "$1", "$2", isRunKey);
        return reader.RunAsync(session => range.Merge(session.All(sql, row => row.GetString(0), range.Service, range.Prefix, range.Limit)));
    }

    public Task<bool> RemoveExpiredAsync(DateTimeOffset now) => writer.WriteAsync(isDurable: false, session => session.Execute(
        "delete from mesh_job_end where rowid in (select rowid from mesh_job_end where expires <= $0 order by expires limit $1)",
        now.ToUnixTimeMilliseconds(), IJobTables.RemovalBatch) == IJobTables.RemovalBatch);

    private static List<MessageItem> FindReady(SqliteSession session, string service, long from, int limit, long[] skipped) => session.All(
        $"{SelectFree} and {RowSql.IsReadyJob} and seq >= $2 order by seq limit $3",
        SqliteMailboxes.ReadItem,
        service, ToJson(skipped), from, limit);

    private static List<MessageItem> FindDue(
        SqliteSession session, string service, DateTimeOffset from, DateTimeOffset until, int limit, long[] skipped) =>
        session.All(
            $"{SelectFree} and due >= $2 and due <= $3 order by due, key limit $4",
            SqliteMailboxes.ReadItem,
            service, ToJson(skipped), from.ToUnixTimeMilliseconds(), until.ToUnixTimeMilliseconds(), limit);

    private static string ToJson(long[] numbers) => $"[{string.Join(',', numbers)}]";

    private static bool TryMove(SqliteSession session, JobMove move) =>
        SqliteMailboxes.Update(session, move.Key, move.Message, move.Update, move.Lease) || IsRepeated(session, move);

    private static bool IsRepeated(SqliteSession session, JobMove move) => session.First(
        "select state = $2 and due is $3 and lease_until is $4 from mesh_message where seq = $0 and id is $1",
        row => row.GetBoolean(0),
        move.Message.Seq, SqliteReplies.Bytes(move.Message.Id), RowSql.ToText(move.Update.State), move.Update.Due?.ToUnixTimeMilliseconds(),
        move.Update.LeaseUntil?.ToUnixTimeMilliseconds());

    private static bool TryEnd(SqliteSession session, JobEnd end)
    {
        var count = session.Execute(
            $"delete from mesh_message where seq = $0 and id is $1 and not ($2 and {RowSql.IsHeld})",
            end.Message.Seq, SqliteReplies.Bytes(end.Message.Id), end.KeepsStarted);
        if (count > 0)
        {
            Record(session, end.Key, end.Record);
        }

        return count > 0;
    }

    private static JobRecord ReadRecord(SqliteDataReader row) => new(
        row.GetString(0), row.GetString(1), row.GetInt32(2), SqliteArchive.TimeOf(row, 3), SqliteArchive.TimeOf(row, 4),
        SqliteArchive.TimeOf(row, 5)!.Value, SqliteArchive.TimeOf(row, 6)!.Value);
}
