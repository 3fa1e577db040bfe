namespace Mesh.Background;

/// <summary>The state of a <see cref="WorkRow"/>. The store counts its rows by the same states.</summary>
internal enum WorkState
{
    /// <summary>A job waits for its time or for its cancellation, and has had no attempt.</summary>
    Scheduled,

    /// <summary>The row may run. Only the owner of its key knows whether the key is running it.</summary>
    Queued,

    /// <summary>A worker has a lease of the row.</summary>
    Running,

    /// <summary>The row is postponed for any other reason, usually after a failure.</summary>
    Retrying,

    /// <summary>The row is parked (a dead letter).</summary>
    Failed,
}
