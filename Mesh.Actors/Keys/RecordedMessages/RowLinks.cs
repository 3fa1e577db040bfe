using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>How a row relates to other rows of its key. These members of the envelope decide what a cancellation covers.</summary>
internal sealed record RowLinks
{
    /// <summary>Null unless a running job or named message has sent this row with its own ID or name, itself or through a call.</summary>
    public ParentRow? Parent { get; init; }

    /// <summary>Whether a key has sent the delayed message or the job to itself.</summary>
    public bool IsOwn { get; init; }

    /// <summary>Whether the job has replaced another waiting job. It is then no mere repetition of the running attempt.</summary>
    public bool HasReplaced { get; init; }

    /// <summary>The number that a delayed message had before it joined the end of its mailbox; otherwise null.</summary>
    public long? SentAs { get; init; }

    /// <summary>For the deletion of a key, the number of the message that has deleted the key; null for a deletion outside a message.</summary>
    public long? DeletedIn { get; init; }

    /// <summary>
    /// For the deletion of a key, the IDs of the messages that the deleting method has sent through an outbox after the deletion; null for
    /// none. The outbox stores those messages before the cancellation.
    /// </summary>
    public Guid[]? Keeps { get; init; }

    /// <summary>The ID of the only row that a cancellation covers; null for other rows.</summary>
    public Guid? Cancels { get; init; }
}
