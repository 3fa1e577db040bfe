namespace Mesh;

/// <summary>Describes how a request ended. Each request ends with exactly one outcome, at its deadline at the latest.</summary>
public enum Outcome : byte
{
    /// <summary>The handler ran and returned a reply.</summary>
    Replied = 1,

    /// <summary>The handler ran and refused the request, for example because the input is invalid.</summary>
    Refused = 2,

    /// <summary>The handler ran and threw an exception, or its reply exceeds the payload limit.</summary>
    HandlerFailed = 3,

    /// <summary>
    /// Mesh rejected the request, and the request did not change the key's state. Typical reasons are overload, a draining node, a deadline
    /// that passed in a queue, an oversized payload and an unknown service.
    /// </summary>
    /// <remarks>
    /// The handler may have run if the reason is <see cref="Reason.StoreUnavailable"/>, or <see cref="Reason.Overloaded"/> because of a
    /// full mailbox or <c>MeshException.RetryLater</c>. Mesh discards the handler's changes to state, messages and reminders, but cannot
    /// undo other side effects, such as calls to other services or external APIs.
    /// </remarks>
    Rejected = 4,

    /// <summary>The handler did not run, because no node was available for the request.</summary>
    Unreachable = 5,

    /// <summary>
    /// The handler may have run, and its changes may have been stored. For example, the request was sent, but the deadline passed or the
    /// connection was lost before a reply arrived.
    /// </summary>
    Unknown = 6,
}
