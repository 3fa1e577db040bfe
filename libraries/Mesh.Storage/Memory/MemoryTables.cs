using System.Collections.Immutable;

namespace Mesh.Storage.Memory;

/// <summary>
/// A snapshot of the tables of durable keys. Immutable: each change returns a new snapshot, so that a transaction is one assignment.
/// </summary>
internal sealed partial record MemoryTables
{
    private ImmutableDictionary<DurableKey, StoredRow> Rows { get; init; } = ImmutableDictionary<DurableKey, StoredRow>.Empty;

    public MemoryMessages Messages { get; init; } = MemoryMessages.Empty;

    public MemoryCollections Collections { get; private init; } = MemoryCollections.Empty;

    public ImmutableList<MemoryIndex> Indexes { get; init; } = [];

    public long LastIndexId { get; init; }

    public ImmutableDictionary<Guid, InboxRow> Inbox { get; init; } = ImmutableDictionary<Guid, InboxRow>.Empty;

    public ImmutableDictionary<DurableKey, JobRecord> JobRecords { get; init; } = ImmutableDictionary<DurableKey, JobRecord>.Empty;

    /// <summary>All rows, with their keys.</summary>
    public IEnumerable<KeyValuePair<DurableKey, StoredRow>> AllRows => Rows;

    /// <summary>Every message, job and cancellation in any state, by number.</summary>
    public IEnumerable<MessageItem> AllMail => Messages.All;

    /// <inheritdoc cref="IStateDatabase.ReadAsync"/>
    public StoredRow? Read(DurableKey key) => Rows.GetValueOrDefault(key);

    /// <summary>Returns empty tables that continue the numbering, and have the same indexes.</summary>
    public MemoryTables WithoutData() => new()
    {
        Messages = Messages.WithoutRows(),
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
        Read(key.Key) is { } row && row.Claim == key.Claim && row.Stored.Version == key.Version && Messages.Count(key.Key) == 0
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
                        Stored = new(
                            row.Stored.Version + 1, commit.Shape, commit.State, commit.Reminders, MemoryMessages.ToMilliseconds(commit.Wake)),
                    }),
                }
                : null;
    }

    /// <summary>Stores the messages and the reply of a commit whose state is stored.</summary>
    public MemoryTables CommitRest(KeyCommit commit, Safeguards safeguards)
    {
        var tables = commit.Consumed.Aggregate(this, (before, message) => before.Find(commit.Before.Key, message, safeguards) is { } found
            ? before with { Messages = before.Messages.Remove(found) }
            : before);
        tables = commit.JobEnd is { } end ? tables.Record(end.Key, end.Record) : tables;
        tables = commit.Sent.Aggregate(tables, (before, message) => before.Send(message));
        return commit.AllReplies.Aggregate(tables, (before, reply) => before.Keep(reply, safeguards));
    }

    /// <summary>Adds a message to the mailbox of its receiver.</summary>
    public MemoryTables Send(OutgoingMessage message) => this with
    {
        Messages = Messages.Append(message.To, new(Seq: 0, message.Method, message.Body)
        {
            Id = message.Id,
            Kind = message.Kind,
            State = message.State,
            Label = message.Label,
            ScheduledFor = message.Due,
            Due = message.Due,
            Failures = message.Earlier?.Failures ?? 0,
            Crashes = message.Earlier?.Crashes ?? 0,
            IsRouted = message.IsRouted,
            Error = message.Earlier?.Error,
            Envelope = message.Envelope,
        }),
    };

    /// <summary>Replaces the record of a key's job. Does nothing without a record.</summary>
    public MemoryTables Record(DurableKey key, JobRecord? record) =>
        record is null ? this : this with { JobRecords = JobRecords.SetItem(key, record) };

    /// <summary>Stores the entries and the index values of a commit whose state is stored.</summary>
    public MemoryTables CommitRows(KeyCommit commit, Safeguards safeguards) => this with
    {
        Collections = commit.Collections is { } writes ? Collections.Apply(commit.Before.Key, writes) : Collections,
        Indexes = Indexes.IsEmpty
            ? Indexes
            : Indexes.ConvertAll(index => index.Service == commit.Before.Key.Service ? index.Apply(commit, safeguards) : index),
    };

    /// <summary>Returns the messages that are ready in a mailbox; see <see cref="IStateDatabase.TakeAsync"/>.</summary>
    public (MemoryTables Tables, IReadOnlyList<StoredMessage> Messages) Take(MailboxRead read, DateTimeOffset now)
    {
        var ready = Messages.Ready(read.Key).Where(IsWanted).Take(read.Limit);
        var scheduled = Messages.Scheduled(read.Key, now).Where(IsWanted).Take(2 * MailboxBatch.MaxLimit);
        var retrying = Messages.Retrying(read.Key, now).Where(IsWanted).Take(2 * MailboxBatch.MaxLimit);
        var (after, taken, bytes) = (Messages, new List<StoredMessage>(), 0L);
        foreach (var item in ready.Concat(scheduled).Concat(retrying).OrderBy(item => item.Message.Seq).Take(read.Limit))
        {
            var row = item.Message;
            if (MailboxBatch.BecomesRunning(row))
            {
                after = after.Replace(item, row with { State = WorkState.Running });
            }

            taken.Add(row);
            bytes += row.Body.Length;
            if (bytes >= MailboxBatch.FullBytes)
            {
                break;
            }
        }

        return (ReferenceEquals(after, Messages) ? this : this with { Messages = after }, taken);

        bool IsWanted(MessageItem item) => !(item.Message.Due > now) && !(read.SkipsJobs && item.Message.Kind == WorkKind.Job);
    }

    /// <inheritdoc cref="IStateDatabase.UpdateAsync"/>
    public MemoryTables Update(DurableKey key, MessageName message, RowUpdate update, Safeguards safeguards) =>
        Find(key, message, safeguards) is { } found ? this with { Messages = Messages.Update(found, update) } : this;

    /// <inheritdoc cref="IStateDatabase.FindPostponedAsync"/>
    public long? FindPostponed(DurableKey key, DateTimeOffset now) =>
        Messages.Failures(key).FirstOrDefault(item => item.Message.State == WorkState.Failed || item.Message.Due > now)?.Message.Seq;

    /// <inheritdoc cref="IStateDatabase.ListMailAsync"/>
    public IReadOnlyList<StoredMessage> ListMail(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
    [
        .. Messages.OfKey(key)
            .Select(item => item.Message)
            .Where(row => row.Kind != WorkKind.Cancellation && row.ScheduledFor.HasValue == areDelayed && methods.Contains(row.Method))
            .Take(limit)
            .Select(MemoryMessages.WithoutArguments),
    ];

    /// <inheritdoc cref="IStateDatabase.FindMailAsync"/>
    public MailFound FindMail(string service, string from, bool skipsJobs = false) => MailFound.Of(
    [
        .. SelectMail(skipsJobs)
            .Where(item => item.Key.Service == service && IsWaiting(item.Message) && string.CompareOrdinal(item.Key.Key, from) >= 0)
            .DistinctBy(item => item.Key)
            .OrderBy(item => item.Key)
            .Select(item => new WaitingMail(item.Key, item.Message.Seq)),
    ]);

    /// <inheritdoc cref="IStateDatabase.FindNewestMailAsync"/>
    public IReadOnlyList<WaitingMail> FindNewestMail(string service, long after) =>
    [
        .. AllMail
            .Where(item => item.Message.Seq > after)
            .TakeLast(MailFound.PageSize)
            .Reverse()
            .Where(item => item.Key.Service == service && IsWaiting(item.Message))
            .Select(item => new WaitingMail(item.Key, item.Message.Seq)),
    ];

    /// <inheritdoc cref="IStateDatabase.FindDueAsync"/>
    public DueFound FindDue(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false)
    {
        var wakes = Rows.Select(row => (row.Key, Due: row.Value.Stored.Wake));
        var postponed = SelectMail(skipsJobs).Select(entry => (entry.Key, entry.Message.Due));
        var places = wakes.Concat(postponed)
            .Where(entry => entry.Due <= until && entry.Key.Service == service)
            .Select(entry => new DuePlace(entry.Due!.Value, entry.Key.Key))
            .Where(place => place.Due > from.Due || (place.Due == from.Due && string.CompareOrdinal(place.Key, from.Key) >= 0))
            .OrderBy(place => place.Due).ThenBy(place => place.Key, StringComparer.Ordinal);
        return DueFound.Of(service, [.. places.Take(DueFound.PageSize + 1)]);
    }

    private static bool IsWaiting(StoredMessage row) => MemoryMessages.IsReady(row) && row.Due is null;

    private IEnumerable<MessageItem> SelectMail(bool skipsJobs) => AllMail.Where(item => !skipsJobs || item.Message.Kind == WorkKind.Message);

    /// <summary>Finds a message by its identity. If the safeguard is off, finds the message by its number alone, in any mailbox.</summary>
    private MessageItem? Find(DurableKey key, MessageName name, Safeguards safeguards) =>
        safeguards.IsOn(Safeguard.MessageIds) ? Messages.Find(key, name) : Messages.Find(name.Seq);
}
