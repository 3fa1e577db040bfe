namespace Mesh.Storage;

/// <summary>The parked messages (dead letters) of a store. Each method is one attempt.</summary>
/// <remarks>
/// No index has the parked messages in the order of their numbers. A caller therefore finds the numbers once, sorts them, and passes
/// them to the other methods in pages. Those methods ignore the numbers of messages that are not parked.
/// </remarks>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IParkedMessages
{
    /// <summary>Returns the numbers of matching messages from one snapshot, ordered by service and key. It has no timeout.</summary>
    IAsyncEnumerable<long> FindAsync(ParkedFilter filter, long limit, CancellationToken cancellationToken);

    /// <summary>Reads messages, ordered by number. The result ends at 1 MiB, unless its first message is larger.</summary>
    Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers);

    /// <summary>Returns messages to their mailboxes in one transaction, and resets their attempts. Returns their count.</summary>
    Task<int> RetryAsync(long[] numbers);

    /// <summary>Deletes messages in one transaction, and returns their count.</summary>
    Task<int> DropAsync(long[] numbers);
}
