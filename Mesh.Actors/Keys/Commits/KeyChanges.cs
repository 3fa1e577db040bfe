using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>
/// The working copy of a stored key. Collects the changes of one request, or of a batch of messages, until they are committed together.
/// A method that fails adds nothing. Calls that share a commit each have their own copy: see <see cref="KeyChanges{T}.Continue"/>.
/// </summary>
/// <param name="service">The service; null for a <see cref="KeyedActor"/>.</param>
/// <param name="support">Does the work that needs the node.</param>
/// <param name="version">The key with its committed version.</param>
/// <param name="column">The reminders and the metadata with which the copy begins.</param>
internal abstract class KeyChanges(ServiceClass? service, WorkingCopySupport support, KeyVersion version, ReminderColumn column)
    : KeyState, IKeyOutbox, IKeyReminders, IKeyCollections, IKeyJournal
{
    private ReminderColumn _column = column; // the result of the last GetColumn
    private List<OutgoingMessage>? _sent; // both lists are created on first use, because most requests need neither
    private List<MessageName>? _consumed;
    private List<AddedRow>? _addedRows;
    private Action? _afterCommit;
    private Action? _afterUnknownOutcome;

    /// <inheritdoc cref="StateInMemory{T}.ReadError"/>
    public abstract string? StateReadError { get; }

    /// <summary>The reminders.</summary>
    public ReminderSet Reminders { get; set; } = column.Reminders;

    /// <summary>The subscriptions, the expiry, and whether the key is kept active.</summary>
    public KeyMetadata Metadata { get; protected set; } = column.Metadata;

    /// <summary>The changes to the key's collections.</summary>
    public CollectionChanges Collections { get; set; } = CollectionChanges.None;

    /// <summary>Reads the committed entries; null if the service has no collections.</summary>
    public StoredEntries? Entries { get; set; }

    /// <summary>Reports whether this node still serves the key. Set only for a read-only call.</summary>
    public Services.ServedKey? Served { get; set; }

    /// <inheritdoc/>
    public override bool IsLeaving => Served is { IsHere: false };

    /// <inheritdoc/>
    public bool HasCollections => Entries is not null;

    /// <summary>The participants of the key's commits; null if the service has none.</summary>
    public CommitParticipants? Participants { get; set; }

    /// <summary>Whether a participant waits for the commit of this copy.</summary>
    public bool HasParticipants => Participants is not null && Participants.Has(this);

    /// <inheritdoc/>
    public OutboxSettings Settings => support.Outbox;

    /// <summary>The messages that were sent, in their order.</summary>
    public IReadOnlyList<OutgoingMessage> Sent => _sent ?? (IReadOnlyList<OutgoingMessage>)[];

    /// <inheritdoc cref="KeyCommit.AddedRows"/>
    public IReadOnlyList<AddedRow> AddedRows => _addedRows ?? (IReadOnlyList<AddedRow>)[];

    /// <inheritdoc/>
    public JournalPosition? JournalPosition
    {
        get => Metadata.Journal;
        set => Metadata = Metadata with { Journal = value };
    }

    /// <summary>Whether a method or a hook has started on this copy.</summary>
    public bool IsUsed { get; protected set; }

    /// <inheritdoc/>
    public bool IsRunningOneWayMessage { get; set; }

    /// <inheritdoc/>
    public MessageName? RunningMessage { get; set; }

    /// <inheritdoc/>
    public bool IsRunningDelayedMessage { get; set; }

    /// <inheritdoc/>
    public DeferredAnswer? RunningAnswer { get; set; }

    /// <inheritdoc/>
    public PassedChecks? RunningChecks { get; set; }

    /// <inheritdoc/>
    public DateTimeOffset? RunningSentAt { get; set; }

    /// <summary>Returns <see cref="Sent"/>, and the messages that the method has inserted in its own transaction.</summary>
    public IReadOnlyList<OutgoingMessage> GetOutgoing() => HasParticipants ? [.. Participants!.GetMessages(this), .. Sent] : Sent;

    /// <inheritdoc cref="KeyCommit.JobEnd"/>
    public JobEnd? JobEnd { get; set; }

    /// <summary>The total size of the sent messages and the added rows.</summary>
    public long SentBytes { get; private set; }

    /// <summary>Whether a sent row may replace or cancel a later row of the current batch.</summary>
    public bool ChangesOwnRows { get; private set; }

    /// <summary>See <see cref="EndBatch"/>.</summary>
    public bool EndsBatch { get; private set; }

    /// <summary>The messages whose methods have succeeded. The commit removes them from the mailbox.</summary>
    public IReadOnlyList<MessageName> Consumed => _consumed ?? (IReadOnlyList<MessageName>)[];

    /// <inheritdoc/>
    public override bool HasMoreThanState => true;

    /// <inheritdoc/>
    public override bool KeepsActive
    {
        get => Metadata.KeepsActive;
        set => Metadata = Metadata with { KeepsActive = value };
    }

    /// <inheritdoc/>
    public KeySubscriptions Subscriptions
    {
        get => Metadata.Subscriptions;
        set
        {
            if (value != Subscriptions)
            {
                Metadata = Metadata with { Subscriptions = value };
            }
        }
    }

    /// <summary>When the key expires; null if it does not.</summary>
    public KeyExpiry? Expiry
    {
        get => Metadata.Expiry;
        set => Metadata = Metadata with { Expiry = value };
    }

    protected ServiceClass? Service => service;

    protected WorkingCopySupport Support => support;

    protected KeyVersion Version => version;

    /// <summary>Whether the commit writes rows besides those of the key's own data.</summary>
    protected bool ChangesOtherRows => _sent is not null || _consumed is not null || _addedRows is not null || HasParticipants;

    /// <summary>Whether there is anything to commit, apart from the changes of the copies that this copy continues.</summary>
    /// <param name="before">The last committed state.</param>
    public abstract bool DiffersFrom(LoadedState before);

    /// <inheritdoc/>
    public abstract Func<bool> WatchChanges();

    /// <inheritdoc/>
    public override void EndBatch() => EndsBatch = true;

    /// <summary>Combines the reminders and the metadata for the store. The result is reused until one of them changes.</summary>
    public ReminderColumn GetColumn() => _column = _column.With(Reminders, Metadata);

    /// <summary>Adds a message to the commit.</summary>
    public void Send(OutgoingMessage message)
    {
        (_sent ??= []).Add(message);
        SentBytes += message.Bytes;
        ChangesOwnRows |= message.NeedsAdmission && message.To == version.Key;
    }

    /// <inheritdoc/>
    public void AddRow(AddedRow row)
    {
        (_addedRows ??= []).Add(row);
        SentBytes += row.Bytes;
    }

    /// <inheritdoc/>
    public Task<long> ReadNumberAsync(string expression, string argument, CancellationToken cancellationToken) =>
        Entries!.ReadNumberAsync(expression, argument, cancellationToken);

    /// <summary>Marks a message as processed.</summary>
    public void Consume(MessageName message) => (_consumed ??= []).Add(message);

    /// <inheritdoc/>
    public void Send(IEnumerable<OutgoingMessage> messages)
    {
        foreach (var message in messages)
        {
            Send(message);
        }
    }

    /// <inheritdoc/>
    public override void AfterCommit(Action action) => _afterCommit += action;

    /// <summary>Runs the callbacks of <see cref="AfterCommit"/>. Called after a successful commit, or if there was nothing to commit.</summary>
    public void OnCommitted() => _afterCommit?.Invoke();

    /// <inheritdoc/>
    public override void AfterUnknownOutcome(Action action) => _afterUnknownOutcome += action;

    /// <summary>Runs the callbacks of <see cref="AfterUnknownOutcome"/>.</summary>
    public void OnUnknownOutcome() => _afterUnknownOutcome?.Invoke();

    /// <inheritdoc/>
    /// <remarks>A workflow instance cancels nothing, because its delayed messages may start the next instance.</remarks>
    public OutgoingMessage? CreateDeletion(Guid[]? keeps = null) => service is null || WorkflowArguments.IsWorkflow(service.Contract.Type)
        ? null
        : (StoredCall.CreateCancellation(CancellationMethods.Key) with { Links = new() { DeletedIn = RunningMessage?.Seq, Keeps = keeps } })
            .ToMessage(version.Key);

    /// <inheritdoc/>
    public RequestReminders BeginReminders(RequestReminders prototype, RequestAccess access, ReminderSet before) =>
        support.BeginReminders(prototype, access, before, version.Version);

    /// <inheritdoc/>
    public RequestCollections BeginCollections(RequestAccess access) =>
        support.BeginCollections(access, version.Key, Entries!, Collections);

    /// <inheritdoc/>
    public override void ReadThrough(IBorrowedConnection connection) => Entries?.Borrowed = connection;

    /// <inheritdoc/>
    public override void FollowCommits() => Entries?.FollowCommits();

    /// <inheritdoc/>
    public override void Enlist(ICommitParticipant participant) => Participants!.Add(this, participant);

    /// <summary>Adds the messages, the rows and the callbacks of another copy.</summary>
    protected void Append(KeyChanges other)
    {
        Send(other.Sent);
        other._addedRows?.ForEach(AddRow);
        _afterCommit += other._afterCommit;
        _afterUnknownOutcome += other._afterUnknownOutcome;
    }
}
