namespace Mesh.Storage;

/// <summary>
/// A database that stores keys. Each method runs one transaction, and does not retry. A list of keys must be sorted by key, and must have
/// no duplicates.
/// </summary>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IStateDatabase : IAsyncDisposable
{
    /// <summary>How many concurrent write transactions are useful.</summary>
    int Writers { get; }

    /// <summary>The number of times that the database has responded again after a connection was lost or could not be opened.</summary>
    long LostConnections { get; }

    /// <summary>Whether a statement waits for a database server. The node table and long operations, such as an export, do not count.</summary>
    bool IsBusy => false;

    /// <summary>
    /// Distinguishes this database from others that have the same tables. Available once the database is open. Replicas and backups have
    /// the same id. Null if nodes detect a shared database in another way.
    /// </summary>
    DatabaseId? Id => null;

    /// <summary>The operations for operators; null if the database does not support them.</summary>
    IStateArchive? Archive => null;

    /// <summary>The messages and reminders, for operators; null if the database does not support that. Available once it is open.</summary>
    IWorkTables? Work => null;

    /// <summary>The table of the nodes that use the database; null if only one cluster can reach the database.</summary>
    INodeTable? Nodes => null;

    /// <summary>The limit of the connections to the server; null if the database is in this process.</summary>
    IConnectionLimit? ConnectionLimit => null;

    /// <summary>Transactions that include the application's tables; null if the database does not support them.</summary>
    IApplicationTables? ApplicationTables => null;

    /// <summary>The inbox for messages from outside a key's commit; null if the database has none. Available once it is open.</summary>
    IInboxTable? Inbox => null;

    /// <summary>The leases and the records of jobs. Available once the database is open.</summary>
    IJobTables Jobs { get; }

    /// <summary>Takes that share a round trip with a claim or a commit; null if the database is in this process.</summary>
    IPipelinedTakes? PipelinedTakes => null;

    /// <summary>The collections of keys. Available once the database is open.</summary>
    ICollectionTables Collections { get; }

    /// <summary>The indexes of services. Available once the database is open.</summary>
    IIndexTables Indexes { get; }

    /// <summary>Why the optional tables of collections and indexes are missing, with the remedy; null if they exist.</summary>
    string? CollectionTablesError => null;

    /// <summary>The problems that were found when the database was opened, or by the last <see cref="RemoveOldRepliesAsync"/>.</summary>
    StoreFindings Findings => StoreFindings.None;

    /// <summary>Connects, and creates or upgrades the tables.</summary>
    /// <exception cref="StoreRefusedException">The database cannot be used.</exception>
    Task OpenAsync(CancellationToken cancellation);

    /// <summary>Deletes all data of a test's store. The database keeps its ID, its registered indexes and its node table.</summary>
    /// <param name="resetDatabase">Runs first. In PostgreSQL, it may empty or drop Mesh's tables, and all other statements wait.</param>
    /// <param name="cancellationToken">Cancels the wait for running statements.</param>
    Task ResetAsync(Func<Task> resetDatabase, CancellationToken cancellationToken) =>
        throw new NotSupportedException("This kind of state store cannot be reset.");

    /// <summary>Prepares the outbox for messages that the function of a running reset sends. The reset keeps these messages.</summary>
    Task KeepInResetAsync(IEnumerable<Guid> messageIds, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Writes new claims, and creates the missing rows. Returns the contents of the rows, in the order of the list.</summary>
    Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys);

    /// <summary>Stores each commit whose claim and version still match its key's row. Returns whether each commit was stored.</summary>
    Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits);

    /// <summary>Reads a key's row. Returns null if the key has no row.</summary>
    Task<StoredRow?> ReadAsync(DurableKey key);

    /// <summary>
    /// Reads a row, and completes only when the result is as durable as a finished commit. With a synchronous standby, the writes of an
    /// interrupted commit can be visible before the standby has them.
    /// </summary>
    Task<StoredRow?> ReadConfirmedAsync(DurableKey key) => ReadAsync(key);

    /// <summary>Does the same as <see cref="ReadConfirmedAsync"/>, but fails on a standby, whose rows may be out of date.</summary>
    Task<StoredRow?> ReadFromPrimaryAsync(DurableKey key) => ReadConfirmedAsync(key);

    /// <summary>Reads the rows of different keys without a claim, in the order of the list. Fails on a standby.</summary>
    async Task<IReadOnlyList<RowRead>> ReadRowsAsync(IReadOnlyList<DurableKey> keys)
    {
        var rows = new RowRead[keys.Count];
        for (var index = 0; index < keys.Count; index++)
        {
            rows[index] = RowRead.From((await ReadFromPrimaryAsync(keys[index]).ConfigureAwait(false))?.Stored);
        }

        return rows;
    }

    /// <summary>Returns for each key whether its row has the given claim and version. Fails on a standby.</summary>
    async Task<IReadOnlyList<bool>> CompareAsync(IReadOnlyList<KeyVersion> keys)
    {
        var matches = new bool[keys.Count];
        for (var index = 0; index < keys.Count; index++)
        {
            var key = keys[index];
            matches[index] = await ReadAsync(key.Key).ConfigureAwait(false) is { } row && row.Claim == key.Claim && row.Stored.Version == key.Version;
        }

        return matches;
    }

    /// <summary>Finds a stored reply, including a reply that is kept for its <see cref="StoredReply.Origin"/>.</summary>
    Task<StoredReply?> FindReplyAsync(Guid id);

    /// <summary>
    /// Returns the IDs for which <see cref="FindReplyAsync"/> finds a reply. A remote database needs only one round trip.
    /// </summary>
    async Task<IReadOnlyList<Guid>> FindReplyIdsAsync(IReadOnlyList<Guid> ids)
    {
        var found = new List<Guid>();
        foreach (var id in ids)
        {
            if (await FindReplyAsync(id).ConfigureAwait(false) is not null)
            {
                found.Add(id);
            }
        }

        return found;
    }

    /// <summary>Deletes many keys at once.</summary>
    IBulkDeletion BulkDeletion { get; }

    /// <summary>Deletes the row of each key that has no data, if its claim and version still match. May skip a locked row.</summary>
    Task ReleaseAsync(IReadOnlyList<KeyVersion> keys);

    /// <summary>Reads a page of a service's rows, starting at a given key, and returns the keys that have no data.</summary>
    Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from);

    /// <summary>
    /// Returns the rows that are ready in each mailbox as they were before this call, by number, up to that mailbox's limit and
    /// <see cref="MailboxBatch.FullBytes"/>. A row is ready if it is neither new nor failed, has no lease, and is not due later.
    /// </summary>
    /// <remarks>
    /// Sets each row to <see cref="WorkState.Running"/>, because it may crash the process, and leaves its due time alone. Two kinds of rows
    /// keep their state: a row that has crashed, whose start the node records itself, and a scheduled message, which must first join the
    /// end of its mailbox. A row that was to be marked, and that somebody else has changed meanwhile, is not returned.
    /// </remarks>
    Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now);

    /// <summary>Changes a row. Does nothing if the row does not exist.</summary>
    Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update);

    /// <summary>
    /// Records the key of a reminder, before the reminder makes calls. The replies to those calls are kept for as long as the reminder
    /// exists, or the key's mailbox has a message with the reminder's id.
    /// </summary>
    /// <param name="id">The reminder's id.</param>
    /// <param name="key">The key that has the reminder.</param>
    /// <param name="mark">Text that the key's stored reminders contain for as long as this reminder exists.</param>
    Task NoteReminderAsync(Guid id, DurableKey key, string mark);

    /// <summary>Returns the number of a message to a key that has failed, or is retrying beyond a time; null if there is none.</summary>
    /// <remarks>Ignores jobs, cancellations and refused messages.</remarks>
    Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now);

    /// <summary>Counts the rows of a key in any state, up to a limit.</summary>
    Task<int> CountMailAsync(DurableKey key, int limit);

    /// <summary>Returns a key's oldest messages and jobs that call one of the given methods, in any state and without their arguments.</summary>
    /// <param name="key">The key.</param>
    /// <param name="methods">The methods.</param>
    /// <param name="limit">The maximum number of rows.</param>
    /// <param name="areDelayed">Selects either the rows that have a <see cref="StoredMessage.ScheduledFor"/>, or the other rows.</param>
    Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed);

    /// <summary>
    /// Finds the keys of a service that have messages that are neither postponed nor parked. Returns at most 1,000 keys in order, starting
    /// at a given key. A pass over all pages finds every message that was stored before the pass began, regardless of the message's number.
    /// </summary>
    Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false);

    /// <summary>
    /// Looks at the store's 1,000 newest messages, and returns those of a service that are neither postponed nor parked, newest first. A key
    /// appears once for each of these messages.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="after">Only messages with a higher number are read. That bounds the dead rows that a search passes.</param>
    Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after);

    /// <summary>
    /// Finds the keys of a service whose wake time or postponed message is due by a given time. Returns at most 1,000 keys, earliest first,
    /// starting at a cursor.
    /// </summary>
    Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false);

    /// <summary>
    /// Returns those of the given services for which <see cref="FindMailAsync"/> may find keys. A database that cannot check all services
    /// in one statement returns all of them.
    /// </summary>
    Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services) => Task.FromResult(services);

    /// <summary>
    /// Returns those of the given services for which <see cref="FindDueAsync"/> may find keys between two times, both included, and
    /// those that have a new row or a lease. A database that cannot check all services in one statement returns all of them.
    /// </summary>
    Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) =>
        Task.FromResult(services);

    /// <summary>
    /// Deletes the replies that are older than the previous period, and the replies whose <see cref="StoredReply.Origin"/> no longer
    /// exists. Returns the number of the current period. The SQL databases also verify their triggers and other objects.
    /// </summary>
    /// <param name="passed">The period to end, because it has lasted long enough; null to keep the current period.</param>
    Task<long> RemoveOldRepliesAsync(long? passed);
}

/// <summary>The identity of a database.</summary>
/// <param name="Id">A random id.</param>
/// <param name="Name">A readable description of the database's location.</param>
internal sealed record DatabaseId(Guid Id, string Name);

/// <summary>A new claim of a key.</summary>
internal readonly record struct KeyClaim(DurableKey Key, long Claim);

/// <summary>A key's row.</summary>
internal sealed record StoredRow(long Claim, StoredState Stored);

/// <summary>The effect of a failed transaction.</summary>
internal enum DatabaseFault
{
    /// <summary>Nothing was stored, because the database could not be reached. A retry may succeed.</summary>
    NotReached,

    /// <summary>Nothing was stored, because the database rejected the data.</summary>
    Refused,

    /// <summary>Nothing was stored, because another transaction held a lock for too long. A retry may succeed.</summary>
    Delayed,

    /// <summary>The effect is unknown, because the connection was lost before the response arrived.</summary>
    InDoubt,
}

/// <summary>A transaction failed.</summary>
internal sealed class DatabaseException(DatabaseFault fault, string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The effect of the transaction.</summary>
    public DatabaseFault Fault { get; } = fault;

    /// <summary>Whether the database has lost the ID that it had when it was opened.</summary>
    public bool IsRecreated { get; init; }

    /// <summary>Whether the inbox has refused a send, because it knows one of the IDs with other methods.</summary>
    public bool IsIdReused { get; init; }
}
