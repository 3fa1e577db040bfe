namespace Mesh;

/// <summary>
/// The reason for the <see cref="Outcome"/> of a request. The numeric values are part of the wire protocol, and never change.
/// </summary>
public enum Reason : byte
{
    /// <summary>The request succeeded.</summary>
    None = 0,

    /// <summary>The payload cannot be parsed. The outcome is <see cref="Outcome.Refused"/>.</summary>
    Malformed = 1,

    /// <summary>The payload is well-formed, but the handler cannot process it. The outcome is <see cref="Outcome.Refused"/>.</summary>
    Unprocessable = 2,

    /// <summary>
    /// The handler threw an exception. The outcome is <see cref="Outcome.HandlerFailed"/>, or <see cref="Outcome.Unknown"/> if a filter
    /// threw after a workflow had stored the request.
    /// </summary>
    HandlerThrew = 3,

    /// <summary>The reply exceeds the payload limit. The outcome is <see cref="Outcome.HandlerFailed"/>.</summary>
    ReplyTooLarge = 4,

    /// <summary>
    /// A queue or a mailbox is full, or a queue cannot meet its deadlines. The outcome is <see cref="Outcome.Rejected"/>.
    /// Retry after <see cref="RequestResult.RetryAfter"/>.
    /// </summary>
    /// <remarks>If the request sent a message to a full mailbox, its method has run, and Mesh has discarded its changes.</remarks>
    Overloaded = 5,

    /// <summary>The node is leaving the cluster, and accepts no new requests. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    Draining = 6,

    /// <summary>The deadline passed before the handler started. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    Expired = 7,

    /// <summary>The payload exceeds the size limit. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    TooLarge = 8,

    /// <summary>
    /// Nodes were lost while they ran this request, so Mesh does not send it to another node. The outcome is
    /// <see cref="Outcome.Rejected"/>.
    /// </summary>
    Poisonous = 9,

    /// <summary>No node in the cluster offers the service. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    UnknownService = 10,

    /// <summary>
    /// The key is empty, is longer than 1,024 bytes of UTF-8, or is not valid UTF-16. The outcome is <see cref="Outcome.Rejected"/>.
    /// </summary>
    InvalidKey = 11,

    /// <summary>
    /// No node that offers the service is available, or the calling node has not joined a cluster. The outcome is
    /// <see cref="Outcome.Unreachable"/>.
    /// </summary>
    NoCandidate = 12,

    /// <summary>
    /// The key's owner cannot reach a quorum (a majority of the voters). The outcome is <see cref="Outcome.Unreachable"/>, or
    /// <see cref="Outcome.Unknown"/> if the owner lost the quorum while it ran the request.
    /// </summary>
    NoLease = 13,

    /// <summary>The request was sent, but no reply arrived before the deadline. The outcome is <see cref="Outcome.Unknown"/>.</summary>
    DeadlineExceeded = 14,

    /// <summary>The connection was lost while the request was in flight. The outcome is <see cref="Outcome.Unknown"/>.</summary>
    ConnectionLost = 15,

    /// <summary>
    /// The request was canceled. The outcome is <see cref="Outcome.Rejected"/> if the caller canceled before the request was sent. The
    /// outcome is <see cref="Outcome.Unknown"/> if the caller canceled later, or if the key's actor was stopped while its handler was still
    /// running.
    /// </summary>
    Cancelled = 16,

    /// <summary>The requested deadline is zero, negative or above the maximum. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    InvalidDeadline = 17,

    /// <summary>The service requires a key, but the request has no key. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    KeyRequired = 18,

    /// <summary>
    /// The key is moving to another node, and the move did not finish before the deadline. The outcome is
    /// <see cref="Outcome.Unreachable"/>.
    /// </summary>
    Moved = 19,

    /// <summary>
    /// The request ID was recently used for the same key with a different payload, or a message ID with another method. The outcome is
    /// <see cref="Outcome.Rejected"/>.
    /// </summary>
    RequestIdReused = 20,

    /// <summary>The request ID is not 1 to 128 visible ASCII characters. The outcome is <see cref="Outcome.Rejected"/>.</summary>
    InvalidRequestId = 21,

    /// <summary>
    /// The request would deadlock, because it calls a key that is waiting for the result of this request. The outcome is
    /// <see cref="Outcome.Rejected"/>.
    /// </summary>
    CallCycle = 22,

    /// <summary>
    /// The service has no method with the requested name, or the method has no parameter for an argument that differs from the caller's
    /// default. The node may run an older version of the service. The outcome is <see cref="Outcome.Rejected"/>.
    /// </summary>
    UnknownMethod = 23,

    /// <summary>The key's state cannot be loaded from the store or saved to the store.</summary>
    /// <remarks>
    /// <para>
    /// If the outcome is <see cref="Outcome.Rejected"/>, the method may have run, but Mesh has discarded its changes. Retry after
    /// <see cref="RequestResult.RetryAfter"/>.
    /// </para>
    /// <para>If the outcome is <see cref="Outcome.Unknown"/>, Mesh could not determine in time whether the changes were stored.</para>
    /// </remarks>
    StoreUnavailable = 24,

    /// <summary>The call needs to know its caller, but has no user or context. The outcome is <see cref="Outcome.Refused"/>.</summary>
    Unauthenticated = 25,

    /// <summary>The caller is not allowed to make the call. The outcome is <see cref="Outcome.Refused"/>.</summary>
    Forbidden = 26,

    /// <summary>
    /// The call has a request context that its node cannot use, because the node runs an older version of the application. The
    /// outcome is <see cref="Outcome.Rejected"/>.
    /// </summary>
    ContextUnsupported = 27,

    /// <summary>
    /// A client lost its connection while the request was in flight, and the service cannot repeat the request safely. The outcome is
    /// <see cref="Outcome.Unknown"/>.
    /// </summary>
    NotRepeatable = 28,
}
