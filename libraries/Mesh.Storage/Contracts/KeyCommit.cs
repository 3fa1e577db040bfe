using System.Runtime.CompilerServices;

namespace Mesh.Storage;

/// <summary>The changes of one request, or of several requests to one key, which are stored atomically.</summary>
internal sealed record KeyCommit
{
    private readonly StrongBox<bool> _mayBeSeen = new(); // shared with copies of this commit

    /// <summary>The key with the claim and the version that it has before this commit.</summary>
    public required KeyVersion Before { get; init; }

    /// <summary>The version of the state's type.</summary>
    public int Shape { get; init; }

    /// <summary>The whole state as JSON in UTF-8; null clears it.</summary>
    public byte[]? State { get; init; }

    /// <summary>All reminders as JSON in UTF-8; null if there are none.</summary>
    public byte[]? Reminders { get; init; }

    /// <summary>The number of bytes of <see cref="Reminders"/> that do not count toward the size limit of a key.</summary>
    public int UncountedBytes { get; init; }

    /// <summary>The time at which the key must be woken for its first reminder. Each postponed message stores its own time.</summary>
    public DateTimeOffset? Wake { get; init; }

    /// <summary>
    /// The messages that the request has consumed from the key's mailbox. If one of them is missing, nothing is stored, because a failover
    /// or a restore may have undone the commit that sent the message.
    /// </summary>
    public IReadOnlyList<MessageName> Consumed { get; init; } = [];

    /// <summary>The job that ends with this commit; null for none. Its row is among <see cref="Consumed"/>.</summary>
    public JobEnd? JobEnd { get; init; }

    /// <summary>The messages to other keys, in the order in which they were sent.</summary>
    public IReadOnlyList<OutgoingMessage> Sent { get; init; } = [];

    /// <summary>The reply to store if the request can be repeated; otherwise null.</summary>
    public StoredReply? Reply { get; init; }

    /// <summary>
    /// The replies of further requests that share this commit. As with <see cref="Reply"/>, nothing is stored if one of them exists.
    /// </summary>
    public IReadOnlyList<StoredReply> MoreReplies { get; init; } = [];

    /// <summary><see cref="Reply"/> and <see cref="MoreReplies"/>.</summary>
    public IReadOnlyList<StoredReply> AllReplies => Reply is null ? MoreReplies : [Reply, .. MoreReplies];

    /// <summary>The changes to the key's collections; null for none.</summary>
    public CollectionWrites? Collections { get; init; }

    /// <summary>The values of <see cref="State"/> for the indexes that the writer knows. See <see cref="IIndexTables"/>.</summary>
    public IReadOnlyList<IndexValue> IndexValues { get; init; } = [];

    /// <summary>The rows for tables of the application, in their order. They all have one writer. Only PostgreSQL stores them.</summary>
    public IReadOnlyList<AddedRow> AddedRows { get; init; } = [];

    /// <summary>The open transaction with the changes to the application's tables; null for none. Such a commit joins no group.</summary>
    public IApplicationTransaction? Transaction { get; init; }

    /// <summary>Offers to take the key's next batch behind this commit; null for no offer.</summary>
    public TakeOffer? NextBatch { get; init; }

    /// <summary>Called for the receivers of <see cref="Sent"/> just before the commit is sent. Returns a take for an idle key.</summary>
    public Func<DurableKey, MailboxTake?>? ReserveReceiver { get; init; }

    /// <summary>
    /// Whether the commit was sent to the database and may have been stored. Other readers can then see its changes before the key's owner
    /// knows the outcome.
    /// </summary>
    public bool MayBeSeen
    {
        get => Volatile.Read(ref _mayBeSeen.Value);
        set => Volatile.Write(ref _mayBeSeen.Value, value);
    }

    /// <summary>The total size of the data to store.</summary>
    public int Bytes => StateBytes + (Reply?.Answer.Length ?? 0) + Sent.Sum(message => message.Bytes) + (Collections?.Bytes ?? 0)
        + (MoreReplies.Count == 0 ? 0 : MoreReplies.Sum(reply => reply.Answer.Length))
        + (AddedRows.Count == 0 ? 0 : AddedRows.Sum(row => row.Bytes));

    /// <summary>The size of state and reminders that counts toward the limit of a key.</summary>
    public int CountedBytes => StateBytes - UncountedBytes;

    private int StateBytes => (State?.Length ?? 0) + (Reminders?.Length ?? 0);

    /// <summary>Returns the reason why the commit cannot be stored, or null if the commit is valid.</summary>
    /// <param name="maxStateBytes">The maximum size of the state and the reminders together.</param>
    public string? Fault(int maxStateBytes) =>
        CountedBytes > maxStateBytes
            ? $"State and reminders of {Before.Key} have {CountedBytes} bytes; the maximum is {maxStateBytes}, which is not configurable. "
                + "Remove old data, or move data that grows into an IStateMap."
            : Sent.Select(message => message.To.Validate()).FirstOrDefault(fault => fault is not null);
}

/// <summary>A message to the mailbox of a key.</summary>
/// <param name="To">The key that receives the message.</param>
/// <param name="Method">The method to call.</param>
/// <param name="Body">The method's arguments as JSON in UTF-8.</param>
internal sealed record OutgoingMessage(DurableKey To, string Method, byte[] Body)
{
    /// <summary>A random id, which the store assigns during the commit. A reminder that becomes a message keeps its id.</summary>
    public Guid? Id { get; init; }

    /// <summary>The time that the store puts into a new <see cref="Id"/>; null for the time of the commit.</summary>
    public DateTimeOffset? SentAt { get; init; }

    public WorkKind Kind { get; init; }

    /// <summary>Whether the row can replace or cancel other rows, and is therefore stored as <see cref="WorkState.New"/>.</summary>
    public bool NeedsAdmission { get; init; }

    /// <inheritdoc cref="StoredMessage.Label"/>
    public string? Label { get; init; }

    /// <summary>The end of the row's delay, which is stored in <c>due</c> and in <c>scheduled_for</c>; null for no delay.</summary>
    public DateTimeOffset? Due { get; init; }

    /// <summary>The delay from which the sender has computed <see cref="Due"/>, for the test kit. It is not stored.</summary>
    public TimeSpan? Delay { get; init; }

    /// <inheritdoc cref="StoredMessage.Envelope"/>
    public byte[]? Envelope { get; init; }

    /// <summary>See <see cref="StoredMessage.IsRouted"/>. The view of the outbox does not store it.</summary>
    public bool IsRouted { get; init; }

    /// <summary>What a reminder had gone through before it became this message; null for other rows. Only a key's commit stores it.</summary>
    public EarlierAttempts? Earlier { get; init; }

    /// <summary>The state in which the row is stored.</summary>
    public WorkState State => (NeedsAdmission, Due) switch
    {
        (true, _) => WorkState.New,
        (_, null) => WorkState.Queued,
        _ => WorkState.Scheduled,
    };

    public int Bytes => Body.Length + (Envelope?.Length ?? 0);

    /// <summary>Returns the row that the view of the outbox stores for a queued message.</summary>
    public StoredMessage ToQueuedRow(long seq) =>
        new(seq, Method, Body) { Id = Id, Kind = Kind, State = WorkState.Queued, Label = Label, Envelope = Envelope };
}

/// <summary>The columns <c>failures</c>, <c>crashes</c> and <c>error</c> of a new row.</summary>
internal sealed record EarlierAttempts(int Failures, int Crashes, byte[]? Error);

/// <summary>The reply to a request that can be repeated. The reply is kept for at least five minutes.</summary>
/// <param name="Id">A hash of service, key and request id.</param>
/// <param name="Digest">A hash of the request's payload. It detects a caller that uses one request id for different payloads.</param>
/// <param name="Answer">The serialized reply. The store does not interpret it.</param>
internal sealed record StoredReply(Guid Id, long Digest, byte[] Answer)
{
    /// <summary>
    /// The message or reminder that can repeat the request at any time; null if there is none. The reply is kept for as long as that
    /// message or reminder exists.
    /// </summary>
    public CallOrigin? Origin { get; init; }
}
