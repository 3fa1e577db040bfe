namespace Mesh.Contracts;

/// <summary>One attempt, on the node that received it.</summary>
/// <param name="Id">The sink's id of the attempt.</param>
/// <param name="Sink">Receives the reply.</param>
/// <param name="Service">The service's name.</param>
/// <param name="Key">A valid key, or null.</param>
/// <param name="Payload">Owned by the handler.</param>
/// <param name="Deadline">A monotonic time on this node; no handler starts after it.</param>
internal readonly record struct IncomingRequest(
    ulong Id,
    IReplySink Sink,
    string Service,
    string? Key,
    ReadOnlyMemory<byte> Payload,
    TimeSpan Deadline)
{
    /// <summary>An id that is valid on every node: the caller's, or one that the caller's node generated; null for none.</summary>
    public string? RequestId { get; init; }

    /// <summary>Whether an earlier attempt may have run, here or on another node.</summary>
    public bool MayHaveRun { get; init; }

    /// <inheritdoc cref="Request.IsConfirmed"/>
    public bool IsConfirmed { get; init; }

    /// <summary>
    /// The kind of a request that a key sends to itself. It has no wire representation, so it is null for every request from a caller.
    /// </summary>
    public RequestKind? InternalKind { get; init; }

    /// <summary>Whether the thread that delivers the request may only queue it. Only a keyed service gets such a request.</summary>
    public bool MustNotBlockThread { get; init; }

    /// <summary>Whether this node answers the request from the key's row. It has no wire representation, so only a local caller sets it.</summary>
    public bool ReadsRow { get; init; }

    /// <summary>The attempt's trace context; null unless it is recorded.</summary>
    public TraceParent? Trace { get; init; }

    public RequestMetadata? Metadata { get; init; }

    /// <summary>The calls of keyed actors that wait for the request; null for none.</summary>
    public CallChain? Chain => Metadata?.Chain;

    /// <summary>The id that the caller gave; null for none.</summary>
    public string? CallersId => RequestId is { } id && ParsedRequestId.IsFromCaller(id) ? id : null;

    /// <summary>When the last caller stops waiting: later than the deadline if other callers have joined the request.</summary>
    public TimeSpan WaitedForUntil => Sink.WaitsUntil ?? Deadline;

    public void Answer(in AttemptReply answer) => Sink.Reply(Id, answer);

    /// <inheritdoc cref="IReplySink.ReplyAtEnd"/>
    public void AnswerAtEnd(in AttemptReply answer) => Sink.ReplyAtEnd(Id, answer);
}
