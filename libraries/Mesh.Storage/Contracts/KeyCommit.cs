using System.Runtime.CompilerServices;

namespace Mesh.Storage;

/// <summary>What one request changed: all of it is stored together, or nothing.</summary>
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

    /// <summary>How many bytes of <see cref="Reminders"/> don't count toward the limit of a key's size.</summary>
    public int UncountedBytes { get; init; }

    /// <summary>When the key has to be woken for its first reminder. Postponed messages have a time of their own.</summary>
    public DateTimeOffset? Wake { get; init; }

    /// <summary>
    /// The messages of the key's mailbox that it consumed. If one is not there, nothing is stored: the database may have gone back to a
    /// moment before it was sent.
    /// </summary>
    public IReadOnlyList<MessageName> Consumed { get; init; } = [];

    /// <summary>Messages to other keys, in their order.</summary>
    public IReadOnlyList<OutgoingMessage> Sent { get; init; } = [];

    /// <summary>The reply, if the request may run again.</summary>
    public StoredReply? Reply { get; init; }

    /// <summary>The changes to the key's collections; null for none.</summary>
    public CollectionWrites? Collections { get; init; }

    /// <summary>The values of <see cref="State"/> for the indexes that the writer knows. See <see cref="IIndexTables"/>.</summary>
    public IReadOnlyList<IndexValue> IndexValues { get; init; } = [];

    /// <summary>
    /// Whether it was given to the database, and may have taken place: then others may see what it does before its owner knows.
    /// </summary>
    public bool MayBeSeen
    {
        get => Volatile.Read(ref _mayBeSeen.Value);
        set => Volatile.Write(ref _mayBeSeen.Value, value);
    }

    /// <summary>The size of all that is stored.</summary>
    public int Bytes => StateBytes + (Reply?.Answer.Length ?? 0) + Sent.Sum(message => message.Body.Length) + (Collections?.Bytes ?? 0);

    /// <summary>The size of state and reminders that counts toward the limit of a key.</summary>
    public int CountedBytes => StateBytes - UncountedBytes;

    private int StateBytes => (State?.Length ?? 0) + (Reminders?.Length ?? 0);

    /// <summary>Says what keeps it from being stored, or returns null.</summary>
    /// <param name="maxStateBytes">The most that state and reminders may have together.</param>
    public string? Fault(int maxStateBytes) =>
        CountedBytes > maxStateBytes
            ? $"State and reminders of {Before.Key} have {CountedBytes} bytes; the maximum is {maxStateBytes}, which is not configurable. "
                + "Remove old data, or move data that grows into an IStateMap."
            : Sent.Select(message => message.To.Fault()).FirstOrDefault(fault => fault is not null);
}

/// <summary>A message to the mailbox of a key.</summary>
/// <param name="To">Whose mailbox.</param>
/// <param name="Method">The method to call.</param>
/// <param name="Body">Its arguments as JSON in UTF-8.</param>
internal sealed record OutgoingMessage(DurableKey To, string Method, byte[] Body)
{
    /// <summary>Random; the store gives it one when it is committed. A former reminder keeps its id.</summary>
    public Guid? Id { get; init; }

    /// <summary>How often it was tried before it became a message: see <see cref="MessageTries"/>.</summary>
    public int Tries { get; init; }
}

/// <summary>The reply to a request that may run again. It is kept for at least five minutes.</summary>
/// <param name="Id">A hash of service, key and request id.</param>
/// <param name="Digest">A hash of the request's payload: the same id with another one is a caller's mistake.</param>
/// <param name="Answer">The reply, in whatever form its owner likes.</param>
internal sealed record StoredReply(Guid Id, long Digest, byte[] Answer)
{
    /// <summary>
    /// The message or reminder that may repeat the request at any time: the reply is kept for as long as that exists. Null for none.
    /// </summary>
    public CallOrigin? Origin { get; init; }
}
