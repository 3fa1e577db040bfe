using Mesh.Contracts;
using Mesh.Storage;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Keys;

/// <summary>
/// The working copy of a stored key. Collects the changes of one request, or of a batch of messages, until they are committed together.
/// A method that fails adds nothing. Calls that share a commit each have their own copy: see <see cref="Continue"/>.
/// </summary>
/// <param name="service">The service; null for a <see cref="KeyedActor"/>.</param>
/// <param name="support">Does the work that needs the node.</param>
/// <param name="version">The key with its committed version.</param>
/// <param name="state">A copy of the committed state.</param>
/// <param name="column">The reminders and the metadata with which the copy begins.</param>
/// <param name="loadNumber">See <see cref="KeyState.LoadNumber"/>.</param>
internal sealed class KeyChanges<T>(
    ServiceClass? service, WorkingCopySupport support, KeyVersion version, StateInMemory<T> state, ReminderColumn column,
    int loadNumber = 0)
    : KeyState, IKeyOutbox, IKeyReminders, IKeyCollections, IKeyJournal
    where T : class, new()
{
    private static readonly bool HasIndexes = StateIndexes.AreDeclaredBy(typeof(T));

    private ReminderColumn _column = column; // the result of the last GetColumn
    private List<OutgoingMessage>? _sent; // both lists are created on first use, because most requests need neither
    private List<MessageName>? _consumed;
    private List<MessageName>? _superseded;
    private List<AddedRow>? _addedRows;
    private Action? _afterCommit;
    private Action? _afterUnknownOutcome;
    private KeyChanges<T>? _previous; // the uncommitted copy that this copy continues

    /// <summary>The state.</summary>
    public StateInMemory<T> State => state;

    /// <summary>The reminders.</summary>
    public ReminderSet Reminders { get; set; } = column.Reminders;

    /// <summary>The subscriptions, the expiry, and whether the key is kept active.</summary>
    public KeyMetadata Metadata { get; private set; } = column.Metadata;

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
    public bool IsUsed { get; private set; }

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

    /// <summary>See <see cref="EndBatch"/>.</summary>
    public bool EndsBatch { get; private set; }

    /// <summary>The messages whose methods have succeeded. The commit removes them from the mailbox.</summary>
    public IReadOnlyList<MessageName> Consumed => _consumed ?? (IReadOnlyList<MessageName>)[];

    /// <inheritdoc/>
    public override bool IsEmpty => state.IsEmpty && Reminders.IsEmpty && Subscriptions.IsEmpty && !KeepsActive
        && (service is not { HasCollections: true } || Collections.LeavesNoEntries);

    /// <inheritdoc/>
    public override bool HasMoreThanState => true;

    /// <inheritdoc/>
    public override int LoadNumber => loadNumber;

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

    /// <summary>Returns one copy with the changes of a sequence of copies, each of which continues the previous copy.</summary>
    public static KeyChanges<T> Merge(IReadOnlyList<KeyChanges<T>> copies)
    {
        var merged = copies[^1].Continue();
        foreach (var copy in copies)
        {
            merged.Send(copy.Sent);
            copy._addedRows?.ForEach(merged.AddRow);
            merged._afterCommit += copy._afterCommit;
            merged._afterUnknownOutcome += copy._afterUnknownOutcome;
        }

        return merged;
    }

    /// <summary>
    /// Returns a copy for the next call of a batch. It begins with this copy's state, reminders and entries, and has its own messages and
    /// callbacks. This copy stays as it is, so that it can be committed meanwhile.
    /// </summary>
    public KeyChanges<T> Continue() => new(service, support, version, state.Copy(), GetColumn(), loadNumber)
    {
        Collections = Collections,
        _previous = this,
    };

    /// <summary>Prepares this copy for a separate commit, after the earlier calls of its batch are committed.</summary>
    /// <remarks>Their commit may have renewed the key's expiry. Their entries are written again, which changes nothing.</remarks>
    public void ContinueAfter(LoadedState<T> committed)
    {
        if (_previous is not null && Expiry != committed.Metadata.Expiry)
        {
            Expiry = committed.Metadata.Expiry;
        }
    }

    /// <summary>Whether there is anything to commit, apart from the changes of the copies that this copy continues.</summary>
    /// <param name="before">The last committed state.</param>
    public bool DiffersFrom(LoadedState<T> before) => _sent is not null || _consumed is not null || _addedRows is not null || HasParticipants
        || (_previous is { } previous
            ? DiffersFrom(previous.State, previous.Reminders, previous.Metadata) || !ReferenceEquals(Collections, previous.Collections)
            : DiffersFrom(before.State, before.Reminders, before.Metadata) || !Collections.IsEmpty);

    /// <inheritdoc/>
    public override bool Includes(KeyState other) => other == this || _previous?.Includes(other) == true;

    /// <inheritdoc/>
    public override void EndBatch() => EndsBatch = true;

    /// <summary>Combines the reminders and the metadata for the store. The result is reused until one of them changes.</summary>
    public ReminderColumn GetColumn() => _column = _column.With(Reminders, Metadata);

    /// <summary>Returns the values of the state's indexed members.</summary>
    /// <param name="json">The state as the commit stores it; null for no state.</param>
    public IReadOnlyList<IndexValue> GetIndexValues(byte[]? json) => HasIndexes && json is not null && state.ReadError is null
        ? support.GetIndexValues(version.Key.Service, state.GetValueAsStored(json))
        : [];

    /// <summary>Adds a message to the commit.</summary>
    public void Send(OutgoingMessage message)
    {
        (_sent ??= []).Add(message);
        SentBytes += message.Body.Length;
    }

    /// <inheritdoc/>
    public void AddRow(AddedRow row)
    {
        (_addedRows ??= []).Add(row);
        SentBytes += row.Bytes;
    }

    /// <inheritdoc/>
    public Func<bool> WatchChanges()
    {
        var (oldState, oldCollections) = (state.Copy(), Collections);
        return () => !state.IsSameAs(oldState) || !ReferenceEquals(Collections, oldCollections);
    }

    /// <inheritdoc/>
    public Task<long> ReadNumberAsync(string expression, string argument, CancellationToken cancellationToken) =>
        Entries!.ReadNumberAsync(expression, argument, cancellationToken);

    /// <summary>Marks a message as processed.</summary>
    public void Consume(MessageName message) => (_consumed ??= []).Add(message);

    /// <summary>Removes messages that will never run from the mailbox, because a consumed message has canceled or replaced them.</summary>
    public void Supersede(IEnumerable<MessageName> messages) => (_superseded ??= []).AddRange(messages);

    /// <summary>Returns all messages that the commit removes from the mailbox.</summary>
    public IReadOnlyList<MessageName> GetRemovedMessages() => _superseded is { Count: > 0 } ? [.. Consumed.Union(_superseded)] : Consumed;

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
    public OutgoingMessage[] CreateCancellations(Guid[]? keeps = null)
    {
        var key = version.Key;
        if (service is null || WorkflowArguments.IsWorkflow(service.Contract.Type))
        {
            return [];
        }

        var deletedIn = RunningMessage?.Seq;
        return
        [
            Deferral.CreateCancellation(Deferral.JobName, deletedIn: deletedIn, keeps: keeps, parent: RunningCall.Own?.Job?.Parent).ToMessage(key),
            Deferral.CreateCancellation(Deferral.AllName, deletedIn: deletedIn, keeps: keeps).ToMessage(key),
        ];
    }

    /// <summary>Deletes the key outside a request, with the same effect as <see cref="IState{T}.DeleteKey"/>.</summary>
    public void DeleteKey()
    {
        var access = state.Begin(isReadOnly: false);
        ((IState<T>)access).Clear();
        access.Accept();
        Send(Subscriptions.GetTopicKeys()
            .Select(topicKey => RequestSubscriptions.CreateMessage(topicKey, TopicMessage.Unsubscribe, version.Key)));
        (Reminders, Metadata) = (Reminders.RemoveAll(), KeyMetadata.None with { Journal = JournalPosition });
        Collections = service is { HasCollections: true } ? CollectionChanges.AllCleared : Collections;
    }

    /// <inheritdoc/>
    public override RequestState Begin(bool isReadOnly, UnitOfWork? work = null)
    {
        IsUsed = true;
        return state.Begin(isReadOnly, work);
    }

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

    private bool DiffersFrom(StateInMemory<T> otherState, ReminderSet otherReminders, KeyMetadata otherMetadata) =>
        !state.IsSameAs(otherState) || Reminders != otherReminders || Metadata != otherMetadata;
}
