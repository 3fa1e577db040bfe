namespace Mesh;

/// <summary>How a request ended. Each request ends with exactly one outcome, before its deadline.</summary>
public enum Outcome : byte
{
    /// <summary>The handler ran and answered.</summary>
    Replied = 1,

    /// <summary>The handler ran and refused the input. The same input gives the same result.</summary>
    Refused = 2,

    /// <summary>The handler ran and threw, or its reply is larger than the payload limit.</summary>
    HandlerFailed = 3,

    /// <summary>
    /// The handler did not run: overload, draining, expired in a queue, too large, unknown service. With
    /// <see cref="Reason.StoreUnavailable"/> it may have run, but its changes to the key's state are dropped.
    /// </summary>
    Rejected = 4,

    /// <summary>The handler did not run: there is no node to send the request to.</summary>
    Unreachable = 5,

    /// <summary>The handler may have run: the request was sent, but no reply came in time or the connection was lost.</summary>
    Unknown = 6,
}
