namespace Mesh.Storage.Memory;

/// <summary>The messages and reminders in memory, for operators.</summary>
internal sealed class MemoryWorkTables(MemoryDatabase database) : IWorkTables
{
    public Task<IReadOnlyList<string>> ListServicesAsync() =>
        database.ReadAsync<IReadOnlyList<string>>(tables => [.. tables.AllMail.Select(entry => entry.Key.Service).Distinct()]);

    public Task<MessageCounts> CountAsync(
        string service, DateTimeOffset now, int limit, params long[] running) => database.ReadAsync(tables =>
    {
        var all = tables.AllMail.Where(item => item.Key.Service == service).Select(item => item.Message).ToList();
        var queued = all.FindAll(row => IsQueued(row, now));
        var waiting = queued.ExceptBy(running, row => row.Seq).ToList();
        var later = all.Where(row => row.Due > now && row.LeaseUntil is null).OrderBy(row => row.Due).Take(limit).ToList();
        var retrying = later.Count(row => row.State == WorkState.Retrying);
        return new MessageCounts(
            Math.Min(queued.Count, limit),
            later.Count - retrying,
            Math.Min(all.Count(IsLeasedAttempt), limit),
            retrying,
            Math.Min(all.Count(IsParked), limit))
        {
            OldestId = waiting.Find(row => row.ScheduledFor is null)?.Id,
            OldestRetryingId = later.Where(row => row is { State: WorkState.Retrying, ScheduledFor: null }).MinBy(row => row.Seq)?.Id,
            OldestDelayedDue = waiting.Where(row => row.ScheduledFor is not null).Min(row => row.Due),
            CountedUntil = later.Count == limit ? later[^1].Due : null,
        };
    });

    public Task<IReadOnlyList<MessagePlace>> FindReadyAsync(string service, string key, long number, int limit) => FindAsync(
        service,
        limit,
        (own, row) => row is { State: not WorkState.Failed, Due: null, LeaseUntil: null } && (own == key ? row.Seq > number : IsFrom(own, key)));

    public Task<IReadOnlyList<MessagePlace>> FindParkedAsync(string service, string from, int limit) =>
        FindAsync(service, limit, (key, row) => IsParked(row) && IsFrom(key, from));

    public Task<IReadOnlyList<MessagePlace>> FindPostponedAsync(string service, DuePlace from, DateTimeOffset until, int limit) =>
        FindAsync(service, limit, (key, row) => row.Due is { } due && due <= until && IsFrom(new(due, key), from));

    public Task<IReadOnlyList<MessagePlace>> FindLeasedAsync(string service, long after, int limit) =>
        database.ReadAsync<IReadOnlyList<MessagePlace>>(
            tables =>
            [
                .. tables.Messages.Leased(service)
                    .Where(item => item.Message.Seq > after && IsLeasedAttempt(item.Message))
                    .Take(limit)
                    .Select(ToPlace),
            ]);

    public Task<IReadOnlyList<MessagePlace>> FindSetAsideAsync(DurableKey key) => database.ReadAsync<IReadOnlyList<MessagePlace>>(
        tables => [.. tables.Messages.OfKey(key).Where(item => item.Message.Due is not null || IsParked(item.Message)).Select(ToPlace)]);

    public Task<IReadOnlyList<string>> FindRoutedKeysAsync(string service) => database.ReadAsync<IReadOnlyList<string>>(tables =>
    [
        .. tables.AllMail
            .Where(item => item.Key.Service == service && item.Message.IsRouted && !IsParked(item.Message))
            .Select(item => item.Key.Key)
            .Distinct(),
    ]);

    public Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) =>
        database.ReadAsync<IReadOnlyList<MessageItem>>(tables => [.. Find(tables, numbers)]);

    public Task<int> ChangeAsync(string service, MessageChange change, long[] numbers, DateTimeOffset now) => database.RunAsync(tables =>
    {
        var selected = Find(tables, numbers).Where(item => item.Key.Service == service && Qualifies(item.Message, change, now)).ToList();
        var messages = selected.Aggregate(tables.Messages, (before, item) => change switch
        {
            MessageChange.RetryParked => before.Update(item, Retry(item.Message)),
            MessageChange.RunPostponed => before.Replace(item, item.Message with { Due = now }),
            _ => before.Remove(item),
        });
        return (tables with { Messages = messages }, selected.Count);
    });

    public Task<IReadOnlyList<ReminderRow>> ReadRemindersAsync(string service, DuePlace from, int limit) =>
        database.ReadAsync<IReadOnlyList<ReminderRow>>(tables =>
        [
            .. tables.AllRows
                .Where(row => row.Key.Service == service && row.Value.Stored.Wake is not null)
                .Select(row => new ReminderRow(new(row.Value.Stored.Wake!.Value, row.Key.Key), row.Value.Stored.Reminders))
                .Where(row => IsFrom(row.Place, from))
                .OrderBy(row => row.Place.Due)
                .ThenBy(row => row.Place.Key, TextOrder.Instance)
                .Take(limit),
        ]);

    public Task<IReadOnlyList<string>> ListServicesWithWakesAsync() => database.ReadAsync<IReadOnlyList<string>>(
        tables => [.. tables.AllRows.Where(row => row.Value.Stored.Wake is not null).Select(row => row.Key.Service).Distinct()]);

    public async Task<long> CountWakesAsync(string service, DuePlace from, DateTimeOffset until, int limit) =>
        (await ReadRemindersAsync(service, from, limit).ConfigureAwait(false)).Count(row => row.Place.Due <= until);

    private static bool IsParked(StoredMessage row) => row.State == WorkState.Failed;

    private static bool IsLeasedAttempt(StoredMessage row) => row.IsHeld && row.LeaseUntil is not null;

    private static bool IsQueued(StoredMessage row, DateTimeOffset now) => !IsParked(row) && row.LeaseUntil is null && !(row.Due > now);

    private static bool IsFrom(string key, string from) => TextOrder.Instance.Compare(key, from) >= 0;

    private static bool IsFrom(DuePlace place, DuePlace from) => place.Due == from.Due ? IsFrom(place.Key, from.Key) : place.Due > from.Due;

    private static MessagePlace ToPlace(MessageItem item) => new(item.Key.Key, item.Message.Seq, item.Message.Due);

    private static IEnumerable<MessageItem> Find(MemoryTables tables, long[] numbers) =>
        numbers.Distinct().Order().Select(tables.Messages.Find).OfType<MessageItem>();

    private static bool Qualifies(StoredMessage row, MessageChange change, DateTimeOffset now) => change switch
    {
        MessageChange.DeleteBlocked => IsQueued(row, now),
        _ when row.IsHeld || row.LeaseUntil is not null => false,
        MessageChange.RetryParked or MessageChange.DeleteParked => IsParked(row),
        MessageChange.RunPostponed or MessageChange.DeletePostponed => row.Due > now,
        _ => IsQueued(row, now),
    };

    private static RowUpdate Retry(StoredMessage row) =>
        row is { Kind: WorkKind.Cancellation } or { IsRefused: true, Kind: WorkKind.Job } or { IsRefused: true, Label: not null }
            ? new(WorkState.New, Failures: 0, Crashes: 0, row.ScheduledFor)
            : new(WorkState.Queued, Failures: 0, Crashes: 0, Due: null);

    private Task<IReadOnlyList<MessagePlace>> FindAsync(string service, int limit, Func<string, StoredMessage, bool> matches) =>
        database.ReadAsync<IReadOnlyList<MessagePlace>>(tables =>
        [
            .. tables.AllMail
                .Where(item => item.Key.Service == service && matches(item.Key.Key, item.Message))
                .Select(ToPlace)
                .OrderBy(place => place.Due)
                .ThenBy(place => place.Key, TextOrder.Instance)
                .ThenBy(place => place.Number)
                .Take(limit),
        ]);
}
