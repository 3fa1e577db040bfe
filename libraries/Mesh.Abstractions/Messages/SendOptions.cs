namespace Mesh;

/// <summary>Optional settings of a durable send through <c>IMesh.SendAsync</c>.</summary>
public readonly record struct SendOptions
{
    /// <summary>
    /// An ID of 1 to 1,024 characters that makes the send idempotent, such as the message ID of a broker. If the value is null, each send
    /// stores its messages, also in a retry.
    /// </summary>
    /// <remarks>
    /// A key that has received messages under this ID within <c>mesh.state.inbox-retention</c> (seven days by default) receives no further
    /// messages under this ID. A send to that key with another method, event type or caller identity is rejected with
    /// <see cref="Reason.RequestIdReused"/>. Mesh does not compare the arguments. <c>RetryLater</c> in a message to a stateless service
    /// extends the retention of its IDs, except those of an attempt that has crashed or was abandoned.
    /// </remarks>
    public string? MessageId { get; init; }

    /// <summary>
    /// The maximum time to wait for the store (a timeout). It must be positive, and at most 10 minutes. The default is 20 seconds.
    /// </summary>
    public TimeSpan? Deadline { get; init; }

    /// <summary>
    /// Called with the service and the key of each receiver that already had messages under <see cref="MessageId"/>, before the send
    /// completes. It is also called if Mesh itself has repeated the send, because a connection was lost after the commit.
    /// </summary>
    public Action<string, string>? OnDuplicate { get; init; }
}
