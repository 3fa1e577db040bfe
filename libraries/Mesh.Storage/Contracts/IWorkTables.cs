namespace Mesh.Storage;

/// <summary>Lets operators count, list and change the messages and reminders of a service. Each method is one attempt.</summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IWorkTables
{
    /// <summary>Returns the services that have messages.</summary>
    Task<IReadOnlyList<string>> ListServicesAsync();

    /// <summary>Counts messages. Each count stops at the limit. The running messages are counted, but none of them is the oldest.</summary>
    Task<MessageCounts> CountAsync(string service, DateTimeOffset now, int limit, params long[] running);

    /// <summary>Finds the messages that are neither postponed nor parked, by key and number, after a key and a number.</summary>
    Task<IReadOnlyList<MessagePlace>> FindReadyAsync(string service, string key, long number, int limit);

    /// <summary>Finds the parked messages by key, starting at a key. The messages of one key are in no order.</summary>
    Task<IReadOnlyList<MessagePlace>> FindParkedAsync(string service, string from, int limit);

    /// <summary>Finds the postponed messages by time and key, including both bounds. Messages with equal places are in no order.</summary>
    Task<IReadOnlyList<MessagePlace>> FindPostponedAsync(string service, DuePlace from, DateTimeOffset until, int limit);

    /// <summary>Finds all postponed and parked messages of one key, in no order.</summary>
    Task<IReadOnlyList<MessagePlace>> FindSetAsideAsync(DurableKey key);

    /// <summary>Returns the lowest number among all messages of a key, from one snapshot; null if the key has no message.</summary>
    Task<long?> FindFirstAsync(DurableKey key);

    /// <summary>Finds the keys that have a ready or postponed message whose method has a prefix, in no order. The prefix has no wildcard of SQL.</summary>
    Task<IReadOnlyList<string>> FindKeysAsync(string service, string methodPrefix);

    /// <summary>Reads messages, ordered by number. The result ends at 1 MiB, unless its first message is larger.</summary>
    Task<IReadOnlyList<MessageItem>> ReadAsync(long[] numbers);

    /// <summary>Changes those of the messages that still qualify, in one transaction. Returns their count.</summary>
    Task<int> ChangeAsync(string service, MessageChange change, long[] numbers, DateTimeOffset now);

    /// <summary>Reads the reminders of keys by wake time and key, starting at a place.</summary>
    Task<IReadOnlyList<ReminderRow>> ReadRemindersAsync(string service, DuePlace from, int limit);

    /// <summary>Counts the keys by wake time and key, starting at a place and including a time. The count stops at the limit.</summary>
    Task<long> CountWakesAsync(string service, DuePlace from, DateTimeOffset until, int limit);
}

/// <summary>The position of a message in a list.</summary>
/// <param name="Key">The receiving key.</param>
/// <param name="Number">The message's number.</param>
/// <param name="Due">The time of a postponed message; otherwise null.</param>
internal sealed record MessagePlace(string Key, long Number, DateTimeOffset? Due);

/// <summary>The messages of a service.</summary>
/// <param name="Ready">The messages that are neither postponed nor parked.</param>
/// <param name="Due">The postponed messages whose time has come.</param>
/// <param name="Postponed">The other postponed messages, including scheduled and leased jobs.</param>
/// <param name="Parked">The parked messages.</param>
/// <param name="OldestId">The ID of the oldest message that was counted as ready or due, and is not running.</param>
internal sealed record MessageCounts(long Ready, long Due, long Postponed, long Parked, Guid? OldestId)
{
    public long Scheduled { get; init; }

    public long Leased { get; init; }

    /// <summary>The earliest time of a delayed job that is due, and is not running. <see cref="OldestId"/> ignores such jobs.</summary>
    public DateTimeOffset? OldestJobDue { get; init; }

    /// <summary>The due time at which the count of the postponed messages has stopped; null if that count is complete.</summary>
    public DateTimeOffset? CountedUntil { get; init; }
}

/// <summary>The stored reminders of a key; null if the key has only a wake time.</summary>
internal sealed record ReminderRow(DuePlace Place, byte[]? Reminders);

/// <summary>A change of messages, together with the messages that qualify for it.</summary>
/// <remarks>A message that a key's owner has taken may be running, so only <see cref="DeleteBlocked"/> changes it.</remarks>
internal enum MessageChange
{
    /// <summary>Gives parked messages all their attempts again.</summary>
    RetryParked,

    /// <summary>Makes postponed messages due.</summary>
    RunPostponed,

    DeleteParked,

    DeletePostponed,

    /// <summary>Deletes messages that are ready or due.</summary>
    DeleteQueued,

    /// <summary>Deletes messages that are ready or due, even if they are taken. For a mailbox that is blocked or paused.</summary>
    DeleteBlocked,
}
