namespace Mesh.Storage;

/// <summary>Lets operators count, list and change the messages and reminders of a service. Each method is one attempt.</summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IWorkTables
{
    /// <summary>Returns the services that have messages.</summary>
    Task<IReadOnlyList<string>> ListServicesAsync();

    /// <summary>Returns the services that have a key with a wake time.</summary>
    Task<IReadOnlyList<string>> ListServicesWithWakesAsync();

    /// <summary>Counts messages. Each count stops at the limit. The running messages are counted, but none of them is the oldest.</summary>
    Task<MessageCounts> CountAsync(string service, DateTimeOffset now, int limit, params long[] running);

    /// <summary>Finds the rows that have not failed, and have neither a due time nor a lease, by key and number, after a key and a number.</summary>
    Task<IReadOnlyList<MessagePlace>> FindReadyAsync(string service, string key, long number, int limit);

    /// <summary>Finds the parked messages by key, starting at a key. The messages of one key are in no order.</summary>
    Task<IReadOnlyList<MessagePlace>> FindParkedAsync(string service, string from, int limit);

    /// <summary>Finds the postponed messages by time and key, including both bounds. Messages with equal places are in no order.</summary>
    Task<IReadOnlyList<MessagePlace>> FindPostponedAsync(string service, DuePlace from, DateTimeOffset until, int limit);

    /// <summary>Finds the rows that have a lease, by number, after a number.</summary>
    Task<IReadOnlyList<MessagePlace>> FindLeasedAsync(string service, long after, int limit);

    /// <summary>Finds the rows of one key that have a due time or have failed, in no order.</summary>
    Task<IReadOnlyList<MessagePlace>> FindSetAsideAsync(DurableKey key);

    /// <summary>Finds the keys that have a routed message that has not failed, in no order.</summary>
    Task<IReadOnlyList<string>> FindRoutedKeysAsync(string service);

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

/// <summary>The rows of a service. Each row is in one count.</summary>
/// <param name="Queued">The rows that are in no other count. That includes the rows that a key has taken, and those whose time has come.</param>
/// <param name="Scheduled">The rows that are due later, and are not retrying.</param>
/// <param name="Leased">The rows that have a lease.</param>
/// <param name="Retrying">The retrying rows that are due later.</param>
/// <param name="Failed">The parked rows.</param>
internal sealed record MessageCounts(long Queued, long Scheduled, long Leased, long Retrying, long Failed)
{
    /// <summary>The ID of the oldest queued row that was not delayed, and is not running.</summary>
    public Guid? OldestId { get; init; }

    /// <summary>The ID of the oldest counted retrying row that was not delayed.</summary>
    public Guid? OldestRetryingId { get; init; }

    /// <summary>The earliest due time of a queued row that was delayed, and is not running.</summary>
    public DateTimeOffset? OldestDelayedDue { get; init; }

    /// <summary>The due time at which the count of the rows that are due later has stopped; null if that count is complete.</summary>
    public DateTimeOffset? CountedUntil { get; init; }
}

/// <summary>The stored reminders of a key; null if the key has only a wake time.</summary>
internal sealed record ReminderRow(DuePlace Place, byte[]? Reminders);

/// <summary>A change of messages, together with the messages that qualify for it.</summary>
/// <remarks>No change applies to a row with a lease. A row that its key has taken may be running, so only <see cref="DeleteBlocked"/> changes it.</remarks>
internal enum MessageChange
{
    /// <summary>
    /// Makes failed rows queued, with all their attempts, and with their errors. A cancellation becomes new instead. So does a refused job, or
    /// a refused message that has a name, and it is due at its <see cref="StoredMessage.ScheduledFor"/> again.
    /// </summary>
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
