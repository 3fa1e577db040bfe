namespace Mesh.Storage;

/// <summary>A row of <c>mesh_message</c>: a message, a job or a cancellation. Each property is one column.</summary>
/// <param name="Seq">
/// The sequence number. Of two messages with the same sender and receiver, the later message has the higher number. A delayed message
/// gets a new number when it joins its mailbox.
/// </param>
/// <param name="Method">The method to call. A cancellation has one of <see cref="CancellationMethods"/>.</param>
/// <param name="Body">The column <c>args</c>: the method's arguments as JSON in UTF-8.</param>
internal sealed record StoredMessage(long Seq, string Method, byte[] Body)
{
    /// <summary>A random id; null if the sending node did not assign one.</summary>
    public Guid? Id { get; init; }

    public WorkKind Kind { get; init; }

    public WorkState State { get; init; }

    /// <summary>
    /// The column <c>name</c>. A delayed message is replaced and canceled by its name. Jobs with one name never run at the same time.
    /// </summary>
    public string? Label { get; init; }

    /// <summary>The time for which the sender has delayed the row; null if it was not delayed. This time never changes.</summary>
    public DateTimeOffset? ScheduledFor { get; init; }

    /// <summary>The time before which the row is not taken; null for none.</summary>
    public DateTimeOffset? Due { get; init; }

    /// <summary>When a node's hold on the row ends unless it is renewed; null for none. Nobody takes a row that has a lease.</summary>
    public DateTimeOffset? LeaseUntil { get; init; }

    /// <summary>The attempts that have failed while their node kept running.</summary>
    public int Failures { get; init; }

    /// <summary>The attempts that have ended without an outcome. The attempt of a running row is not among them.</summary>
    public int Crashes { get; init; }

    /// <summary>The column <c>refused</c>: whether a failed row has no effect, so that it blocks no mailbox and occupies no ID.</summary>
    public bool IsRefused { get; init; }

    /// <summary>The column <c>routed</c>: whether a stopping node has stored the message for a route.</summary>
    public bool IsRouted { get; init; }

    /// <summary>The last failure as JSON in UTF-8; null for none.</summary>
    public byte[]? Error { get; init; }

    /// <summary>What Mesh stores beside the call, such as its request context, as a JSON object in UTF-8; null for nothing.</summary>
    public byte[]? Envelope { get; init; }

    /// <summary>
    /// A number from the sequence of <see cref="Seq"/>, which PostgreSQL draws for a new row when its transaction commits. Null in the
    /// other stores, where rows commit in the order of their numbers.
    /// </summary>
    public long? CommitOrder { get; init; }

    /// <summary>Identifies the message within its mailbox.</summary>
    public MessageName Name => new(Seq, Id);

    /// <summary>Whether an attempt of the row may be running.</summary>
    public bool IsHeld => State == WorkState.Running || (LeaseUntil is not null && State != WorkState.New);

    /// <summary>Whether the row keeps its key's job from being taken. A new row with a lease waits behind that job's retry instead.</summary>
    public bool AwaitsAdmission => State == WorkState.New && LeaseUntil is null;

    /// <summary>Returns the row after a write.</summary>
    public StoredMessage With(in RowUpdate update) => this with
    {
        State = update.State,
        Failures = update.Failures,
        Crashes = update.Crashes,
        Due = update.Due,
        LeaseUntil = update.LeaseUntil,
        IsRefused = update.IsRefused,
        Error = update.Error ?? Error,
        Envelope = update.Envelope ?? Envelope,
    };
}

/// <summary>
/// Identifies a message, together with its receiver. The number alone is not enough, because the database can reuse a number after a
/// failover or a restore.
/// </summary>
/// <param name="Seq">The sequence number.</param>
/// <param name="Id">See <see cref="StoredMessage.Id"/>.</param>
internal readonly record struct MessageName(long Seq, Guid? Id);
