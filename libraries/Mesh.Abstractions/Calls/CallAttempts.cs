namespace Mesh.Contracts;

/// <summary>The request ID that the attempts of an outgoing filter or a route share until the call's outcome is known. Thread-safe.</summary>
internal sealed class CallAttempts
{
    private string? _id;

    /// <summary>The ID of an attempt that is running or may have run; null if there is none.</summary>
    public string? Id => Volatile.Read(ref _id);

    /// <summary>Whether the sender knows that no attempt with <see cref="Id"/> has changed the key.</summary>
    public bool WereAllRejected { get; set; }

    /// <summary>Returns the ID for an attempt: that of an earlier attempt, or otherwise the new ID.</summary>
    public string Begin(string newId) => Interlocked.CompareExchange(ref _id, newId, null) ?? newId;

    /// <summary>Makes the next attempt a new request. With the same ID, that attempt would only get the same answer.</summary>
    public void OnAnswered() => Volatile.Write(ref _id, null);
}
