namespace Mesh.Storage;

/// <summary>The limits of the messages that one read takes from a mailbox.</summary>
internal static class MailboxBatch
{
    /// <summary>The maximum number of messages, unless the key has shown that it can handle more in one commit.</summary>
    public const int FirstLimit = 16;

    /// <summary>The maximum number of messages for a key with a backlog and fast methods.</summary>
    /// <remarks>The SQL statements look at twice as many postponed messages, so that a released batch keeps its order.</remarks>
    public const int MaxLimit = 128;

    /// <summary>
    /// A batch ends with the message that reaches this size, so that a reader can tell whether this limit has ended the batch.
    /// The SQL statements contain the same number.
    /// </summary>
    public const int FullBytes = 256 * 1024;

    /// <summary>Returns whether a batch is below both limits, and therefore has every message that was ready.</summary>
    /// <remarks>The size has a margin, because a database counts bytes in its own encoding.</remarks>
    public static bool IsComplete(int count, long bytes, int limit) => count < limit && bytes < FullBytes / 2;

    /// <summary>Returns whether <see cref="IStateDatabase.TakeAsync"/> changes the state of a row that it returns.</summary>
    public static bool BecomesRunning(StoredMessage row) =>
        row is { Crashes: 0, State: not WorkState.Running } and not { Kind: WorkKind.Message, State: WorkState.Scheduled };

    /// <summary>Returns the limit of the next read, after a commit has consumed messages of a batch.</summary>
    /// <remarks>
    /// A large batch has a cost if it is not finished: each of its messages is read again, released when the key moves, or treated as a
    /// suspect after a crash. So the limit grows only while whole batches fit into one commit, and slow methods get small batches.
    /// </remarks>
    /// <param name="limit">The limit of the last read.</param>
    /// <param name="consumed">The number of messages that the commit has consumed.</param>
    /// <param name="isSlow">Whether the methods themselves have kept more messages from sharing the commit.</param>
    public static int GetNextLimit(int limit, int consumed, bool isSlow) =>
        Math.Clamp(consumed >= limit ? 2 * limit : consumed + 1, isSlow ? 2 : FirstLimit, MaxLimit);
}
