using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <summary>The table <c>mesh_message</c> with its indexes. Immutable.</summary>
/// <remarks>An index is a set of sorted lists, such as one list for each key. A search reads only the list that has its result.</remarks>
internal sealed record MemoryMessages
{
    private enum Index
    {
        OfKey,
        ReadyOfKey,
        ScheduledOfKey,
        RetryingOfKey,
        NewOfKey,
        JobsOfKey,
        FailuresOfKey,
        DelayedOfKey,
        NamedMessages,
        HeldJobs,
        ReadyJobs,
        DueJobs,
        Leased,
        New,
    }

    public static MemoryMessages Empty { get; } = new();

    /// <summary>All rows, by number.</summary>
    public IEnumerable<MessageItem> All => Rows.Values;

    private ImmutableSortedDictionary<long, MessageItem> Rows { get; init; } = ImmutableSortedDictionary<long, MessageItem>.Empty;

    /// <summary>No list is empty.</summary>
    private ImmutableDictionary<ListName, ImmutableSortedSet<(DateTimeOffset Due, long Seq)>> Lists { get; init; } =
        ImmutableDictionary<ListName, ImmutableSortedSet<(DateTimeOffset, long)>>.Empty;

    private long LastSeq { get; init; }

    /// <summary>Returns whether a row is queued or running, and has no lease. The row may have a due time.</summary>
    public static bool IsReady(StoredMessage row) => row is { State: WorkState.Queued or WorkState.Running, LeaseUntil: null };

    /// <summary>Truncates a time to milliseconds, which is the precision of the SQLite store.</summary>
    public static DateTimeOffset? ToMilliseconds(DateTimeOffset? time) => time is { } exact ? RowUpdate.ToMilliseconds(exact) : null;

    public static StoredMessage WithoutArguments(StoredMessage row) => row with { Body = [.. "{}"u8] };

    /// <summary>Returns an empty table that continues the numbering.</summary>
    public MemoryMessages WithoutRows() => Empty with { LastSeq = LastSeq };

    public MessageItem? Find(long seq) => Rows.GetValueOrDefault(seq);

    public MessageItem? Find(DurableKey key, MessageName name) =>
        Find(name.Seq) is { } row && row.Key == key && row.Message.Id == name.Id ? row : null;

    public int Count(DurableKey key) => Lists.GetValueOrDefault(new(Index.OfKey, key.Service, key.Key))?.Count ?? 0;

    /// <summary>Returns all rows of a key, by number.</summary>
    public IEnumerable<MessageItem> OfKey(DurableKey key) => Read(new(Index.OfKey, key.Service, key.Key));

    /// <summary>Returns the rows of a key for which <see cref="IsReady"/> holds, by number.</summary>
    public IEnumerable<MessageItem> Ready(DurableKey key) => Read(new(Index.ReadyOfKey, key.Service, key.Key));

    /// <summary>Returns the scheduled rows of a key that are due and have no lease, by due time and number.</summary>
    public IEnumerable<MessageItem> Scheduled(DurableKey key, DateTimeOffset dueBy) =>
        Read(new(Index.ScheduledOfKey, key.Service, key.Key)).TakeWhile(row => row.Message.Due <= dueBy);

    /// <summary>Does the same as <see cref="Scheduled"/> for the retrying rows.</summary>
    public IEnumerable<MessageItem> Retrying(DurableKey key, DateTimeOffset dueBy) =>
        Read(new(Index.RetryingOfKey, key.Service, key.Key)).TakeWhile(row => row.Message.Due <= dueBy);

    public IEnumerable<MessageItem> New(DurableKey key) => Read(new(Index.NewOfKey, key.Service, key.Key));

    public IEnumerable<MessageItem> New(string service) => Read(new(Index.New, service));

    /// <summary>Returns the jobs of a key that are not new.</summary>
    public IEnumerable<MessageItem> Jobs(DurableKey key) => Read(new(Index.JobsOfKey, key.Service, key.Key));

    /// <summary>Returns the messages of a key that have failed or are retrying, and are not refused.</summary>
    public IEnumerable<MessageItem> Failures(DurableKey key) => Read(new(Index.FailuresOfKey, key.Service, key.Key));

    /// <summary>Returns the messages of a key that have a name, and are not new.</summary>
    public IEnumerable<MessageItem> Named(DurableKey key, string label) => Read(new(Index.NamedMessages, key.Service, key.Key, label));

    /// <summary>Returns the messages of a key that were delayed, and are not new.</summary>
    public IEnumerable<MessageItem> Delayed(DurableKey key) => Read(new(Index.DelayedOfKey, key.Service, key.Key));

    public IEnumerable<MessageItem> HeldJobs(string service, string label) => Read(new(Index.HeldJobs, service, Label: label));

    /// <summary>Returns the rows that have a lease, by number.</summary>
    public IEnumerable<MessageItem> Leased(string service) => Read(new(Index.Leased, service));

    /// <summary>Returns the free jobs in the order in which a <see cref="JobTake"/> takes them.</summary>
    public IEnumerable<MessageItem> FreeJobs(string service, JobCursor from, DateTimeOffset now)
    {
        var jobs = from.Due is { } due
            ? Read(new(Index.DueJobs, service), (due, 0)).TakeWhile(row => row.Message.Due <= now)
            : Read(new(Index.ReadyJobs, service), (default, from.Ready ?? long.MaxValue));
        return jobs.Where(row => !New(row.Key).Any());
    }

    /// <summary>Stores a row under the next number.</summary>
    public MemoryMessages Append(DurableKey key, StoredMessage row) =>
        Replace(before: null, new(key, row with { Seq = LastSeq + 1 })) with { LastSeq = LastSeq + 1 };

    public MemoryMessages Update(MessageItem row, in RowUpdate update) => Replace(row, row.Message.With(update));

    /// <summary>Stores other columns under the number of a row.</summary>
    public MemoryMessages Replace(MessageItem row, StoredMessage changed) => Replace(row, row with { Message = changed });

    public MemoryMessages Remove(MessageItem row) => Replace(row, after: null);

    private static List<(ListName List, DateTimeOffset Due)> GetEntries(MessageItem? item)
    {
        if (item is not ((var service, var key), var row))
        {
            return [];
        }

        var entries = new List<(ListName, DateTimeOffset)>();
        var (isNew, isJob, isMessage) = (row.AwaitsAdmission, row.Kind == WorkKind.Job, row.Kind == WorkKind.Message);
        var isUntaken = row is { State: WorkState.Queued or WorkState.Scheduled or WorkState.Retrying, LeaseUntil: null };
        var due = row.Due.GetValueOrDefault();
        Add(true, new(Index.OfKey, service, key));
        Add(IsReady(row), new(Index.ReadyOfKey, service, key));
        Add(isUntaken && row.State == WorkState.Scheduled, new(Index.ScheduledOfKey, service, key), due);
        Add(isUntaken && row.State == WorkState.Retrying, new(Index.RetryingOfKey, service, key), due);
        Add(isUntaken && isJob, new(row.Due is null ? Index.ReadyJobs : Index.DueJobs, service), due);
        Add(isNew, new(Index.NewOfKey, service, key));
        Add(isNew, new(Index.New, service));
        Add(isJob && !isNew, new(Index.JobsOfKey, service, key));
        Add(isJob && row is { IsHeld: true, Label: not null }, new(Index.HeldJobs, service, Label: row.Label));
        Add(isMessage && !isNew && row.ScheduledFor is not null, new(Index.DelayedOfKey, service, key));
        Add(isMessage && !isNew && row.Label is not null, new(Index.NamedMessages, service, key, row.Label));
        Add(isMessage && row is { State: WorkState.Failed or WorkState.Retrying, IsRefused: false }, new(Index.FailuresOfKey, service, key));
        Add(row.LeaseUntil is not null, new(Index.Leased, service));
        return entries;

        void Add(bool isListed, ListName list, DateTimeOffset order = default)
        {
            if (isListed)
            {
                entries.Add((list, order));
            }
        }
    }

    private MemoryMessages Replace(MessageItem? before, MessageItem? after)
    {
        if (after?.Message is { } row)
        {
            after = after with
            {
                Message = row with
                {
                    ScheduledFor = ToMilliseconds(row.ScheduledFor),
                    Due = ToMilliseconds(row.Due),
                    LeaseUntil = ToMilliseconds(row.LeaseUntil),
                },
            };
        }

        var (seq, lists) = ((after ?? before)!.Message.Seq, Lists);
        var (oldEntries, newEntries) = (GetEntries(before), GetEntries(after));
        foreach (var (name, due) in oldEntries.Where(entry => !newEntries.Contains(entry)))
        {
            var rest = lists[name].Remove((due, seq));
            lists = rest.IsEmpty ? lists.Remove(name) : lists.SetItem(name, rest);
        }

        foreach (var (name, due) in newEntries.Where(entry => !oldEntries.Contains(entry)))
        {
            lists = lists.SetItem(name, (lists.GetValueOrDefault(name) ?? []).Add((due, seq)));
        }

        return this with { Rows = after is null ? Rows.Remove(seq) : Rows.SetItem(seq, after), Lists = lists };
    }

    private IEnumerable<MessageItem> Read(ListName name, (DateTimeOffset Due, long Seq) from = default)
    {
        var list = Lists.GetValueOrDefault(name) ?? [];
        var found = list.IndexOf(from);
        for (var index = found < 0 ? ~found : found; index < list.Count; index++)
        {
            yield return Rows[list[index].Seq];
        }
    }

    private readonly record struct ListName(Index Index, string Service, string? Key = null, string? Label = null);
}
