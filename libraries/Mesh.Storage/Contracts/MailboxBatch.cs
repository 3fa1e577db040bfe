namespace Mesh.Storage;

/// <summary>The limits of the messages that one read takes from a mailbox. The SQL statements contain the same numbers.</summary>
internal static class MailboxBatch
{
    /// <summary>The maximum number of messages.</summary>
    public const int MaxMessages = 16;

    /// <summary>A batch ends with the message that reaches this size, so that a reader can tell whether the size has ended it.</summary>
    public const int FullBytes = 256 * 1024;

    /// <summary>Returns whether no limit has ended a batch, so that it holds every message that was ready.</summary>
    /// <remarks>The size has a margin, because a database counts bytes in its own encoding.</remarks>
    public static bool IsComplete(IReadOnlyList<StoredMessage> batch) =>
        batch.Count < MaxMessages && batch.Sum(message => (long)message.Body.Length) < FullBytes / 2;
}
