using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <summary>
/// A snapshot of the tables of durable keys. Immutable: each change returns a new snapshot, so that a transaction is one assignment.
/// </summary>
internal sealed partial record MemoryTables
{
    private ImmutableDictionary<DurableKey, StoredRow> Rows { get; init; } = ImmutableDictionary<DurableKey, StoredRow>.Empty;

    /// <summary>The messages of each key that has any, by number.</summary>
    private ImmutableDictionary<DurableKey, ImmutableList<Mail>> Mailboxes { get; init; } =
        ImmutableDictionary<DurableKey, ImmutableList<Mail>>.Empty;

    /// <summary>The number of the last message.</summary>
    private long LastSeq { get; init; }

    public MemoryCollections Collections { get; private init; } = MemoryCollections.Empty;

    public ImmutableList<MemoryIndex> Indexes { get; init; } = [];

    public long LastIndexId { get; init; }

    public ImmutableDictionary<Guid, InboxRow> Inbox { get; init; } = ImmutableDictionary<Guid, InboxRow>.Empty;

    public ImmutableDictionary<DurableKey, JobRecord> JobRecords { get; init; } = ImmutableDictionary<DurableKey, JobRecord>.Empty;

    public MemoryJobQueue JobQueue { get; private init; } = MemoryJobQueue.Empty;

    /// <summary>All rows, with their keys.</summary>
    public IEnumerable<KeyValuePair<DurableKey, StoredRow>> AllRows => Rows;

    /// <summary>Every message, including postponed and parked ones, with the key of its receiver.</summary>
    public IEnumerable<(DurableKey Key, Mail Mail)> AllMail => Mailboxes.SelectMany(box => box.Value.Select(mail => (box.Key, mail)));

    /// <inheritdoc cref="IStateDatabase.ReadAsync"/>
    public StoredRow? Read(DurableKey key) => Rows.GetValueOrDefault(key);

    public ImmutableList<Mail> GetMailbox(DurableKey key) => Mailboxes.GetValueOrDefault(key) ?? [];

    /// <summary>Returns empty tables that continue the numbering, and have the same indexes.</summary>
    public MemoryTables WithoutData() => new()
    {
        LastSeq = LastSeq,
        LastIndexId = LastIndexId,
        Period = Period,
        Indexes = Indexes.ConvertAll(index => new MemoryIndex(index.Id, index.Service, index.Definition, index.UsedAt)),
    };

    /// <summary>Writes a claim, and creates the row if it is missing.</summary>
    public MemoryTables Claim(KeyClaim claim) =>
        this with { Rows = Rows.SetItem(claim.Key, new StoredRow(claim.Claim, Read(claim.Key)?.Stored ?? StoredState.None)) };

    /// <inheritdoc cref="IStateDatabase.ReleaseAsync"/>
    public MemoryTables Release(KeyVersion key) =>
        Read(key.Key) is { } row && row.Claim == key.Claim && row.Stored.Version == key.Version && IsEmpty(key.Key)
            ? this with { Rows = Rows.Remove(key.Key) }
            : this;

    /// <summary>Deletes a key, or returns null if the key must stay. See <see cref="IBulkDeletion.DeleteAsync"/>.</summary>
    public MemoryTables? TryDelete(KeyVersion key) =>
        Read(key.Key) is { } row && row.Claim == key.Claim && row.Stored.Version == key.Version && !Mailboxes.ContainsKey(key.Key)
            ? CommitRows(new() { Before = key, Collections = new(ClearsAll: true, []) }, Safeguards.All) with { Rows = Rows.Remove(key.Key) }
            : null;

    /// <inheritdoc cref="IStateDatabase.FindEmptyKeysAsync"/>
    public EmptyKeyPage FindEmptyKeys(string service, string from) => EmptyKeyPage.Create([.. Rows
        .Where(row => row.Key.Service == service && TextOrder.Instance.Compare(row.Key.Key, from) >= 0)
        .OrderBy(row => row.Key.Key, TextOrder.Instance)
        .Take(EmptyKeyPage.RowCount)
        .Select(row => (new KeyVersion(row.Key, row.Value.Claim, row.Value.Stored.Version), IsEmpty(row.Key)))]);

    private bool IsEmpty(DurableKey key) =>
        Read(key) is { Stored: { State: null, Reminders: null, Wake: null } } && Collections.List(key).Count == 0;

    /// <summary>Stores the state and the reminders of a commit, or returns null if a guard rejects it.</summary>
    public MemoryTables? CommitState(KeyCommit commit, Safeguards safeguards)
    {
        var (key, claim, version) = commit.Before;
        return Read(key) is { } row
            && (!safeguards.IsOn(Safeguard.CheckClaim) || row.Claim == claim)
            && (!safeguards.IsOn(Safeguard.CheckVersion) || row.Stored.Version == version)
            && !(safeguards.IsOn(Safeguard.StoredReplies) && commit.AllReplies.Any(reply => FindReply(reply.Id) is not null))
            && commit.Consumed.All(message => Find(key, message, safeguards) is not null)
                ? this with
                {
                    Rows = Rows.SetItem(key, row with
                    {
                        Stored = new(row.Stored.Version + 1, commit.Shape, commit.State, commit.Reminders, ToMilliseconds(commit.Wake)),
                    }),
                }
                : null;
    }

    /// <summary>Stores the messages and the reply of a commit whose state is stored.</summary>
    public MemoryTables CommitRest(KeyCommit commit, Safeguards safeguards)
    {
        var tables = commit.Consumed.Aggregate(this, (before, message) => before.Find(commit.Before.Key, message, safeguards) is { } found
            ? before.WithMail(found.Key, before.GetMailbox(found.Key).Remove(found.Mail))
            : before);
        tables = commit.JobEnd is { } end ? MemoryJobs.Finish(tables, end) : tables;
        tables = commit.Sent.Aggregate(tables, (before, message) => before.Send(message));
        return commit.AllReplies.Aggregate(tables, (before, reply) => before.Keep(reply, safeguards));
    }

    /// <summary>Adds a message to the mailbox of its receiver.</summary>
    public MemoryTables Send(OutgoingMessage message)
    {
        var mail = new Mail(
            new StoredMessage(LastSeq + 1, message.Method, message.Body, message.Tries) { Id = message.Id },
            ToMilliseconds(message.Due),
            IsParked: message.Due is not null);
        return WithMail(message.To, GetMailbox(message.To).Add(mail)) with { LastSeq = LastSeq + 1 };
    }

    /// <summary>Stores the entries and the index values of a commit whose state is stored.</summary>
    public MemoryTables CommitRows(KeyCommit commit, Safeguards safeguards) => this with
    {
        Collections = commit.Collections is { } writes ? Collections.Apply(commit.Before.Key, writes) : Collections,
        Indexes = Indexes.IsEmpty
            ? Indexes
            : Indexes.ConvertAll(index => index.Service == commit.Before.Key.Service ? index.Apply(commit, safeguards) : index),
    };

    /// <summary>Returns the messages that are ready in a mailbox; see <see cref="IStateDatabase.TakeAsync"/>.</summary>
    public (MemoryTables Tables, IReadOnlyList<StoredMessage> Messages) Take(DurableKey key, DateTimeOffset now, int limit)
    {
        var mailbox = GetMailbox(key);
        var (messages, bytes) = (new List<StoredMessage>(), 0L);
        foreach (var mail in mailbox.Where(mail => !mail.IsParked || mail.Due <= now).Take(limit))
        {
            messages.Add(mail.Message);
            bytes += mail.Message.Body.Length;
            if (bytes >= MailboxBatch.FullBytes)
            {
                break;
            }
        }

        var counted = messages.Where(message => message.Tries >= 0).Aggregate(this, (tables, message) => tables.Change(
            key, message.Seq, mail => mail with { Message = message with { Tries = message.Tries - MessageTries.PerEnd } }));
        return (counted, messages);
    }

    /// <inheritdoc cref="IStateDatabase.PostponeAsync"/>
    public MemoryTables Postpone(
        DurableKey key, MessageName message, int tries, DateTimeOffset? due, Safeguards safeguards, byte[]? body = null) =>
        Find(key, message, safeguards) is { } found
            ? Change(found.Key, message.Seq, mail => new(
                mail.Message with { Tries = tries, Body = body ?? mail.Message.Body }, ToMilliseconds(due), IsParked: true))
            : this;

    /// <summary>Replaces a message of a mailbox. Without a replacement, deletes the message.</summary>
    public MemoryTables Replace(DurableKey key, Mail before, Mail? after) => after is null
        ? WithMail(key, GetMailbox(key).Remove(before))
        : Change(key, before.Message.Seq, _ => after with { Due = ToMilliseconds(after.Due) });

    /// <inheritdoc cref="IStateDatabase.FindPostponedAsync"/>
    public long? FindPostponed(DurableKey key, DateTimeOffset now) =>
        GetMailbox(key).Find(mail => mail.IsParked && (mail.Due is null || mail.Due > now) && !mail.Message.Tried.IsForbidden
            && !JobRows.IsOutsideOrder(key.Key, mail.Message))?.Message.Seq;

    /// <inheritdoc cref="IStateDatabase.CountMailAsync"/>
    public int CountMail(DurableKey key, int max) => Math.Min(GetMailbox(key).Count, max);

    /// <inheritdoc cref="IStateDatabase.ListMailAsync"/>
    public IReadOnlyList<MessageName> ListMail(DurableKey key, IReadOnlyList<string> methods, int limit, long before) =>
    [
        .. GetMailbox(key).Where(mail => mail.Message.Seq < before && methods.Contains(mail.Message.Method))
            .Select(mail => mail.Message.Name).Take(limit),
    ];

    /// <inheritdoc cref="IStateDatabase.FindMailAsync"/>
    public MailFound FindMail(string service, string from) => MailFound.Of(
    [
        .. Mailboxes
            .Where(box => box.Key.Service == service && string.CompareOrdinal(box.Key.Key, from) >= 0)
            .Select(box => (box.Key, First: box.Value.Find(mail => !mail.IsParked)))
            .Where(box => box.First is not null)
            .OrderBy(box => box.Key)
            .Select(box => new WaitingMail(box.Key, box.First!.Message.Seq)),
    ]);

    /// <inheritdoc cref="IStateDatabase.FindNewestMailAsync"/>
    public IReadOnlyList<WaitingMail> FindNewestMail(string service, long after) =>
    [
        .. AllMail
            .Where(entry => entry.Mail.Message.Seq > after)
            .OrderByDescending(entry => entry.Mail.Message.Seq)
            .Take(MailFound.PageSize)
            .Where(entry => entry.Key.Service == service && !entry.Mail.IsParked)
            .Select(entry => new WaitingMail(entry.Key, entry.Mail.Message.Seq)),
    ];

    /// <inheritdoc cref="IStateDatabase.FindDueAsync"/>
    public DueFound FindDue(string service, DuePlace from, DateTimeOffset until)
    {
        var wakes = Rows.Select(row => (row.Key, Due: row.Value.Stored.Wake));
        var postponed = AllMail.Select(entry => (entry.Key, entry.Mail.Due));
        var places = wakes.Concat(postponed)
            .Where(entry => entry.Due <= until && entry.Key.Service == service)
            .Select(entry => new DuePlace(entry.Due!.Value, entry.Key.Key))
            .Where(place => place.Due > from.Due || (place.Due == from.Due && string.CompareOrdinal(place.Key, from.Key) >= 0))
            .OrderBy(place => place.Due).ThenBy(place => place.Key, StringComparer.Ordinal);
        return DueFound.Of(service, [.. places.Take(DueFound.PageSize + 1)]);
    }

    /// <summary>Truncates a time to milliseconds, which is the precision of the SQLite store.</summary>
    private static DateTimeOffset? ToMilliseconds(DateTimeOffset? time) =>
        time is { } exact ? DateTimeOffset.FromUnixTimeMilliseconds(exact.ToUnixTimeMilliseconds()) : null;

    /// <summary>Finds a message by its identity. If the safeguard is off, finds the message by its number alone, in any mailbox.</summary>
    private (DurableKey Key, Mail Mail)? Find(DurableKey key, MessageName name, Safeguards safeguards)
    {
        if (!safeguards.IsOn(Safeguard.MessageIds))
        {
            return AllMail.FirstOrDefault(entry => entry.Mail.Message.Seq == name.Seq) is { Mail: not null } found ? found : null;
        }

        return GetMailbox(key).Find(mail => mail.Message.Name == name) is { } own ? (key, own) : null;
    }

    private MemoryTables WithMail(DurableKey key, ImmutableList<Mail> mailbox) => this with
    {
        Mailboxes = mailbox.IsEmpty ? Mailboxes.Remove(key) : Mailboxes.SetItem(key, mailbox),
        JobQueue = JobQueue.Update(key, GetMailbox(key), mailbox),
    };

    private MemoryTables Change(DurableKey key, long seq, Func<Mail, Mail> change)
    {
        var mailbox = GetMailbox(key);
        var index = mailbox.FindIndex(mail => mail.Message.Seq == seq);
        return WithMail(key, mailbox.SetItem(index, change(mailbox[index])));
    }

    /// <summary>A message in its mailbox.</summary>
    /// <param name="Message">The message.</param>
    /// <param name="Due">The time of the retry; null if the message is not postponed, or waits for an operator.</param>
    /// <param name="IsParked">Whether the message is postponed or parked.</param>
    internal sealed record Mail(StoredMessage Message, DateTimeOffset? Due, bool IsParked);
}
