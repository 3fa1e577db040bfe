namespace Mesh;

/// <summary>The result of a request. Each request has exactly one result, even if it fails.</summary>
public readonly record struct RequestResult
{
    /// <summary>The outcome of the request.</summary>
    public required Outcome Outcome { get; init; }

    /// <summary>The reason for the outcome, or <see cref="Reason.None"/> if the request succeeded.</summary>
    public Reason Reason { get; init; }

    /// <summary>
    /// The bytes of the handler's reply. For a refusal, the payload is its <see cref="MeshException.Details"/> as JSON. Otherwise it is empty.
    /// </summary>
    public ReadOnlyMemory<byte> Payload { get; init; }

    /// <summary>The error message, or null if the request succeeded.</summary>
    public string? Detail { get; init; }

    /// <summary>The name of the node that replied or that was tried last, or null if no node was tried.</summary>
    public string? Node { get; init; }

    /// <summary>The number of times that the request was sent to a node. The number can be zero.</summary>
    public int Attempts { get; init; }

    /// <summary>
    /// How long to wait before a retry, or null. Mesh suggests a time for temporary failures, such as <see cref="Reason.Overloaded"/> and
    /// <see cref="Reason.StoreUnavailable"/>.
    /// </summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the request succeeded, which means that the handler ran and replied.</summary>
    public bool IsReplied => Outcome == Outcome.Replied;
}
