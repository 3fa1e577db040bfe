using Mesh.Storage.Queries;
using Mail = Mesh.Storage.Memory.MemoryTables.Mail;

namespace Mesh.Storage.Memory;

/// <summary>The messages and reminders in memory, for operators.</summary>
internal sealed class MemoryWorkTables(MemoryDatabase database) : IWorkTables
{
    public Task<IReadOnlyList<string>> ListServicesAsync() =>
        database.ReadAsync<IReadOnlyList<string>>(tables => [.. tables.AllMail.Select(entry => entry.Key.Service).Distinct()]);

    public Task<MessageCounts> CountAsync(
        string service, DateTimeOffset now, int limit, params long[] running) => database.ReadAsync(tables =>
    {
        var all = tables.AllMail.Where(entry => entry.Key.Service == service).Select(entry => entry.Mail).ToList();
        var waiting = all.Where(mail => !mail.IsParked || mail.Due <= now)
            .ExceptBy(running, mail => mail.Message.Seq)
            .ToLookup(mail => mail is { IsParked: true, Message.Method: JobRows.DeferredMethod });
        var (dueJobs, oldest) = (waiting[true], waiting[false].MinBy(mail => mail.Message.Seq));
        var later = tables.AllMail.Where(entry => entry.Key.Service == service && entry.Mail.Due > now)
            .Select(entry => new MessageItem(entry.Key, entry.Mail.Message, entry.Mail.Due, IsParked: false))
            .OrderBy(row => row.Due)
            .Take(limit)
            .ToList();
        return new MessageCounts(Count(mail => !mail.IsParked), Count(mail => mail.Due <= now), later.Count, Count(IsParked), oldest?.Message.Id)
        {
            Scheduled = later.Count(row => PostponedRows.IsScheduled(row.Message)),
            Leased = later.Count(row => JobRows.IsLeased(row, now)),
            OldestJobDue = dueJobs.Min(mail => mail.Due),
            CountedUntil = later.Count == limit ? later[^1].Due : null,
        };

        long Count(Func<Mail, bool> matches) => Math.Min(all.Count(matches), limit);
    });

    public Task<IReadOnlyList<MessagePlace>> FindReadyAsync(string service, string key, long number, int limit) => FindAsync(
        service, limit, (own, mail) => !mail.IsParked && (own == key ? mail.Message.Seq > number : IsFrom(own, key)));

    public Task<IReadOnlyList<MessagePlace>> FindParkedAsync(string service, string from, int limit) =>
        FindAsync(service, limit, (key, mail) => IsParked(mail) && IsFrom(key, from));

    public Task<IReadOnlyList<MessagePlace>> FindPostponedAsync(string service, DuePlace from, DateTimeOffset until, int limit) =>
        FindAsync(service, limit, (key, mail) => mail.Due is { } due && due <= until && IsFrom(new(due, key), from));

    public Task<IReadOnlyList<MessagePlace>> FindSetAsideAsync(DurableKey key) =>
        FindAsync(key.Service, int.MaxValue, (own, mail) => own == key.Key && mail.IsParked);

    public Task<long?> FindFirstAsync(DurableKey key) => database.ReadAsync(tables => tables.GetMailbox(key).Min(mail => (long?)mail.Message.Seq));

    public Task<IReadOnlyList<string>> FindKeysAsync(string service, string methodPrefix) => database.ReadAsync<IReadOnlyList<string>>(tables =>
    [
        .. tables.AllMail
            .Where(entry => entry.Key.Service == service && !IsParked(entry.Mail))
            .Where(entry => entry.Mail.Message.Method.StartsWith(methodPrefix, StringComparison.Ordinal))
            .Select(entry => entry.Key.Key)
            .Distinct(),
    ]);

    public Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers) => database.ReadAsync<IReadOnlyList<MessageItem>>(tables =>
    [
        .. tables.AllMail
            .IntersectBy(numbers, entry => entry.Mail.Message.Seq)
            .OrderBy(entry => entry.Mail.Message.Seq)
            .Select(entry => new MessageItem(entry.Key, entry.Mail.Message, entry.Mail.Due, IsParked(entry.Mail))),
    ]);

    public Task<int> ChangeAsync(string service, MessageChange change, long[] numbers, DateTimeOffset now) => database.RunAsync(tables =>
    {
        var selected = tables.AllMail
            .IntersectBy(numbers, entry => entry.Mail.Message.Seq)
            .Where(entry => entry.Key.Service == service && Qualifies(entry.Mail, change, now))
            .ToList();
        foreach (var (key, mail) in selected)
        {
            tables = tables.Replace(key, mail, change switch
            {
                MessageChange.RetryParked => new(mail.Message with { Tries = 0 }, Due: null, IsParked: false),
                MessageChange.RunPostponed => mail with { Due = now },
                _ => null,
            });
        }

        return (tables, selected.Count);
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

    public async Task<long> CountWakesAsync(string service, DuePlace from, DateTimeOffset until, int limit) =>
        (await ReadRemindersAsync(service, from, limit).ConfigureAwait(false)).Count(row => row.Place.Due <= until);

    private static bool IsParked(Mail mail) => mail is { IsParked: true, Due: null };

    private static bool IsFrom(string key, string from) => TextOrder.Instance.Compare(key, from) >= 0;

    private static bool IsFrom(DuePlace place, DuePlace from) => place.Due == from.Due ? IsFrom(place.Key, from.Key) : place.Due > from.Due;

    private static bool Qualifies(Mail mail, MessageChange change, DateTimeOffset now) => change switch
    {
        MessageChange.RetryParked or MessageChange.DeleteParked => IsParked(mail),
        MessageChange.RunPostponed or MessageChange.DeletePostponed => mail.Due > now && mail.Message.Tries >= 0,
        _ => (!mail.IsParked || mail.Due <= now) && (change == MessageChange.DeleteBlocked || mail.Message.Tries >= 0),
    };

    private Task<IReadOnlyList<MessagePlace>> FindAsync(string service, int limit, Func<string, Mail, bool> matches) =>
        database.ReadAsync<IReadOnlyList<MessagePlace>>(tables =>
        [
            .. tables.AllMail
                .Where(entry => entry.Key.Service == service && matches(entry.Key.Key, entry.Mail))
                .Select(entry => new MessagePlace(entry.Key.Key, entry.Mail.Message.Seq, entry.Mail.Due))
                .OrderBy(place => place.Due)
                .ThenBy(place => place.Key, TextOrder.Instance)
                .ThenBy(place => place.Number)
                .Take(limit),
        ]);
}
