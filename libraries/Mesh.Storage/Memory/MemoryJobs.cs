namespace Mesh.Storage.Memory;

/// <summary>The jobs of a <see cref="MemoryDatabase"/>.</summary>
internal sealed class MemoryJobs(MemoryDatabase database) : IJobTables
{
    public Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now) =>
        database.ReadAsync<IReadOnlyList<JobCursor>>(tables =>
        [
            .. services.Select(service => new JobCursor(
                tables.Messages.FreeJobs(service, new(Ready: 0, Due: null), now).FirstOrDefault()?.Message.Seq,
                tables.Messages.FreeJobs(service, new(Ready: null, DateTimeOffset.MinValue), now).FirstOrDefault()?.Message.Due)),
        ]);

    public Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take) => database.RunAsync<IReadOnlyList<MessageItem>>(tables =>
    {
        var free = tables.Messages.FreeJobs(take.Service, take.From, take.Now);
        MessageItem[] items = [.. free.ExceptBy(take.Skipped, item => item.Message.Seq).Take(take.Limit)];
        foreach (var item in items)
        {
            var state = item.Message.Crashes == 0 ? WorkState.Running : WorkState.Queued;
            tables = Replace(tables, item, item.Message with { State = state, Due = null, LeaseUntil = take.LeaseEnd });
        }

        return (tables, items);
    });

    public Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves) => ApplyAsync(moves, (tables, move) =>
    {
        if (tables.Messages.Find(move.Key, move.Message) is not { Message: var row } item)
        {
            return null;
        }

        if (row.LeaseUntil == move.Lease)
        {
            return Replace(tables, item, row.With(move.Update));
        }

        var isRepeated = (row.State, row.Due, row.LeaseUntil) == (move.Update.State, move.Update.Due, move.Update.LeaseUntil);
        return isRepeated ? tables : null;
    });

    public Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends) => ApplyAsync(ends, (tables, end) =>
        tables.Messages.Find(end.Key, end.Message) is { } item && !(item.Message.IsHeld && end.KeepsStarted)
            ? tables.Record(end.Key, end.Record) with { Messages = tables.Messages.Remove(item) }
            : null);

    public Task<IReadOnlyList<string>> RescueAsync(string service, DateTimeOffset endedBy, long[] alive) =>
        database.RunAsync<IReadOnlyList<string>>(tables =>
        {
            var ended = tables.Messages.Leased(service).Where(item => item.Message.LeaseUntil <= endedBy);
            MessageItem[] items = [.. ended.ExceptBy(alive, item => item.Message.Seq).Take(IJobTables.PageSize)];
            foreach (var item in items)
            {
                var due = item.Message is { State: not WorkState.New, ScheduledFor: { } time, LeaseUntil: { } end }
                    ? new[] { time, end }.Min()
                    : item.Message.Due;
                var row = item.Message with { LeaseUntil = null, Due = due };
                row = row.State == WorkState.Running ? row with { State = WorkState.Queued, Crashes = row.Crashes + 1 } : row;
                tables = Replace(tables, item, row);
            }

            return (tables, [.. items.Select(item => item.Key.Key)]);
        });

    public Task<bool> YieldAsync(DurableKey key, MessageName job, string label, DateTimeOffset due) => database.RunAsync(tables =>
        tables.Messages.Find(key, job) is { } item && tables.Messages.HeldJobs(key.Service, label).Any(other => other.Message.Seq != job.Seq)
            ? (Replace(tables, item, item.Message with { State = WorkState.Scheduled, Due = due, LeaseUntil = null }), true)
            : (tables, false));

    public Task<IReadOnlyList<string>> FindNewAsync(string service, string from) => database.ReadAsync<IReadOnlyList<string>>(tables =>
    [
        .. tables.Messages.New(service)
            .Select(item => item.Key.Key)
            .Where(key => TextOrder.Instance.Compare(key, from) >= 0)
            .Distinct()
            .Order(TextOrder.Instance)
            .Take(IJobTables.PageSize),
    ]);

    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> ListAsync(IReadOnlyList<RowListing> keys) =>
        database.ReadAsync<IReadOnlyList<IReadOnlyList<StoredMessage>>>(tables => [.. keys.Select(listing => List(tables.Messages, listing))]);

    public Task<IReadOnlyList<bool>> AdmitAsync(IReadOnlyList<Admission> admissions) => ApplyAsync(admissions, TryAdmit);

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

    private static MemoryTables Replace(MemoryTables tables, MessageItem item, StoredMessage changed) =>
        tables with { Messages = tables.Messages.Replace(item, changed) };

    private static StoredMessage[] List(MemoryMessages messages, RowListing listing)
    {
        var key = listing.Key;
        var items = messages.New(key).Take(RowListing.MaxNew).ToList();
        var labels = items.Select(item => item.Message.Label).OfType<string>().ToHashSet();
        if (items.Exists(item => item.Message is { Kind: WorkKind.Cancellation, Label: null, Method: not CancellationMethods.Job }))
        {
            items.AddRange(messages.Delayed(key));
        }

        if (listing.DueBy is { } now)
        {
            items.AddRange(messages.Scheduled(key, now).Where(item => item.Message.Kind == WorkKind.Message).Take(RowListing.MaxDue));
        }

        items.AddRange(messages.Jobs(key));
        items.AddRange(labels.SelectMany(label => messages.Named(key, label)));
        return [.. items.Select(item => item.Message).DistinctBy(row => row.Seq).OrderBy(row => row.Seq).Select(MemoryMessages.WithoutArguments)];
    }

    private static MemoryTables? TryAdmit(MemoryTables tables, Admission admission)
    {
        var messages = tables.Messages;
        foreach (var change in admission.Changes)
        {
            if (messages.Find(admission.Key, change.Row) is not { } item || item.Message.State != change.Expected
                || item.Message is { LeaseUntil: not null, State: not WorkState.New })
            {
                return null;
            }

            messages = change.Update switch
            {
                null => messages.Remove(item),
                { } update when change.MovesToEnd => messages.Remove(item).Append(item.Key, item.Message.With(update)),
                { } update => messages.Update(item, update),
            };
        }

        return tables.Record(admission.Key, admission.Record) with { Messages = messages };
    }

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
