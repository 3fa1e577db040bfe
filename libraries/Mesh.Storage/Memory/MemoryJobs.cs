using Mail = Mesh.Storage.Memory.MemoryTables.Mail;

namespace Mesh.Storage.Memory;

/// <summary>The jobs of a <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryJobs(MemoryDatabase database) : IJobTables
{
    /// <summary>Applies the end of a job whose row has been deleted.</summary>
    public static MemoryTables Finish(MemoryTables tables, JobEnd end)
    {
        foreach (var duplicate in end.DuplicatesFrom is { } first ? JobRows.FindDuplicates(List(tables, end.Key), end.Message.Seq, first) : [])
        {
            tables = tables.Replace(end.Key, Find(tables, end.Key, duplicate.Message.Name)!, after: null);
        }

        return end.Record is null ? tables : tables with { JobRecords = tables.JobRecords.SetItem(end.Key, end.Record) };
    }

    public Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now) =>
        database.ReadAsync<IReadOnlyList<JobCursor>>(tables =>
        [
            .. services.Select(service => new JobCursor(
                FindFree(tables, service, new(Ready: 0, Due: null), now).FirstOrDefault()?.Message.Seq,
                FindFree(tables, service, new(Ready: null, DateTimeOffset.MinValue), now).FirstOrDefault()?.Due)),
        ]);

    public Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take) => database.RunAsync<IReadOnlyList<MessageItem>>(tables =>
    {
        var free = FindFree(tables, take.Service, take.From, take.Now);
        MessageItem[] rows = [.. free.ExceptBy(take.Skipped, row => row.Message.Seq).Take(take.Limit)];
        foreach (var row in rows)
        {
            tables = tables.Postpone(row.Key, row.Message.Name, row.Message.Tries - MessageTries.PerEnd, take.LeaseEnd, Safeguards.All);
        }

        return (tables, rows);
    });

    public Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves) => ApplyAsync(moves, (tables, move) =>
        Find(tables, move.Key, move.Message) is { IsParked: true } mail
        && (mail.Due == move.From || (mail.Due == move.Due && mail.Message.Tries == move.Tries))
            ? tables.Postpone(move.Key, move.Message, move.Tries, move.Due, Safeguards.All, move.Body)
            : null);

    public Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends) => ApplyAsync(ends, (tables, end) =>
        Find(tables, end.Key, end.Message) is { } mail && (mail.Message.Tries >= 0 || !end.KeepsStarted)
            ? Finish(tables.Replace(end.Key, mail, after: null), end)
            : null);

    public Task<IReadOnlyList<string>> FindWorkerKeysAsync(string service, IReadOnlyList<string> keys, DateTimeOffset leasesAfter) =>
        database.ReadAsync<IReadOnlyList<string>>(tables =>
        [
            .. from name in keys
               let key = new DurableKey(service, name)
               where (MemoryJobQueue.FindPlace(key, tables.GetMailbox(key)) is not null && tables.Read(key)?.Stored.Wake is null)
                   || List(tables, key).Any(row => JobRows.IsLeased(row, leasesAfter))
               select name,
        ]);

    public Task<IReadOnlyList<string>> FindKeysWithDueJobsAsync(string service, IReadOnlyList<string> keys, DateTimeOffset now) =>
        database.ReadAsync<IReadOnlyList<string>>(tables =>
        [
            .. keys.Where(key => tables.GetMailbox(new(service, key)).Take(IJobTables.CheckedRows).Any(mail =>
                (!mail.IsParked || mail.Due <= now) && (JobRows.IsForWorkers(key, mail.Message.Method) || mail.Message.Method == JobRows.CancelMethod))),
        ]);

    public Task<IReadOnlyList<MessageItem>> ListAsync(DurableKey key) => database.ReadAsync<IReadOnlyList<MessageItem>>(
        tables => [.. List(tables, key).Select(row => row with { Message = row.Message with { Body = [.. "{}"u8] } })]);

    public Task<JobRecord?> FindRecordAsync(DurableKey key) =>
        database.ReadAsync(tables => tables.JobRecords.TryGetValue(key, out var record) ? record : null);

    public Task<IReadOnlyList<ScannedRecord>> SearchRecordsAsync(JobRecordSearch search) => database.ReadAsync<IReadOnlyList<ScannedRecord>>(tables =>
    [
        .. tables.JobRecords
            .Where(row => row.Value.Expires > search.ExpiresAfter && (row.Value.Expires, row.Key).CompareTo((search.ExpiresBefore, search.KeyBefore)) < 0)
            .OrderByDescending(row => (row.Value.Expires, row.Key))
            .Take(search.ScanLimit)
            .Select((row, index) => new ScannedRecord(row.Key, row.Value, index + 1))
            .Where(row => row.Position == search.ScanLimit || search.Matches(row.Key, row.Record))
            .Take(search.Limit),
    ]);

    public Task<IReadOnlyList<string>> ListRunKeysAsync(RunKeyRange range) => database.ReadAsync(tables => range.Merge(
        tables.JobRecords.Keys
            .Concat(tables.AllMail.Select(mail => mail.Key))
            .Concat(tables.AllRows.Where(row => row.Value.Stored.State is not null).Select(row => row.Key))
            .Where(range.Contains)
            .Select(key => key.Key)));

    public Task<bool> RemoveExpiredAsync(DateTimeOffset now) => database.RunAsync(tables =>
    {
        DurableKey[] expired = [.. tables.JobRecords.Where(row => row.Value.Expires <= now).Select(row => row.Key).Take(IJobTables.RemovalBatch)];
        var after = expired.Length == 0 ? tables : tables with { JobRecords = tables.JobRecords.RemoveRange(expired) };
        return (after, expired.Length == IJobTables.RemovalBatch);
    });

    private static IEnumerable<MessageItem> FindFree(MemoryTables tables, string service, JobCursor from, DateTimeOffset now) =>
        tables.JobQueue.Find(service, from, now).Select(key => ToItem(key, tables.GetMailbox(key)[0]));

    private static Mail? Find(MemoryTables tables, DurableKey key, MessageName name) => tables.GetMailbox(key).Find(mail => mail.Message.Name == name);

    private static MessageItem ToItem(DurableKey key, Mail mail) => new(key, mail.Message, mail.Due, mail is { IsParked: true, Due: null });

    private static MessageItem[] List(MemoryTables tables, DurableKey key) =>
    [
        .. tables.GetMailbox(key)
            .Where(mail => JobRows.IsForWorkers(key.Key, mail.Message.Method) || mail.Message.Method == JobRows.CancelMethod)
            .Select(mail => ToItem(key, mail)),
    ];

    private Task<IReadOnlyList<bool>> ApplyAsync<T>(IReadOnlyList<T> changes, Func<MemoryTables, T, MemoryTables?> tryApply) =>
        database.RunAsync<IReadOnlyList<bool>>(tables =>
        {
            var applied = new List<bool>();
            foreach (var change in changes)
            {
                var after = tryApply(tables, change);
                applied.Add(after is not null);
                tables = after ?? tables;
            }

            return (tables, applied);
        });
}
