namespace Mesh.Storage;

/// <summary>Admits new rows, leases jobs to workers, and keeps the records of jobs that have ended. Each method is one attempt.</summary>
/// <remarks>A job is <em>free</em> if it is queued, or scheduled or retrying and due, if it has no lease, and if its key has no new row.</remarks>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IJobTables
{
    const int RemovalBatch = 1_000;

    /// <summary>The maximum number of keys that a search returns.</summary>
    const int PageSize = 1_000;

    /// <summary>Whether the database has a clock of its own, which all nodes share.</summary>
    bool HasClock => false;

    /// <summary>Returns the time of the database. Valid only if <see cref="HasClock"/> is true.</summary>
    Task<DateTimeOffset> ReadClockAsync() => throw new NotSupportedException();

    /// <summary>Returns where the free jobs of each service begin, in the order of the list.</summary>
    Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now);

    /// <summary>Leases free jobs, and removes their due times. Returns the rows as they were before.</summary>
    /// <remarks>A job becomes running, unless it has crashed. Such a job becomes queued, and its worker records the start itself.</remarks>
    Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take);

    /// <summary>
    /// Applies each move whose row has the expected lease. Returns whether each move holds, which includes a move that is repeated: its row
    /// already has the new state, due time and lease.
    /// </summary>
    Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves);

    /// <summary>Deletes jobs of different keys, and stores the records of those that existed. Returns whether each was deleted.</summary>
    Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends);

    /// <summary>
    /// Removes up to <see cref="PageSize"/> leases that have ended by a time, and returns the keys of their rows. A running row becomes
    /// queued, and gets one more crash.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="endedBy">The time.</param>
    /// <param name="alive">The numbers of the rows whose leases stay.</param>
    Task<IReadOnlyList<string>> RescueAsync(string service, DateTimeOffset endedBy, long[] alive);

    /// <summary>
    /// If another job of the service has the same name and is held, makes a job scheduled, removes its lease, and returns true. Calls for
    /// one name run one at a time, so of several jobs that were taken together, exactly one keeps running.
    /// </summary>
    Task<bool> YieldAsync(DurableKey key, MessageName job, string label, DateTimeOffset due);

    /// <summary>Returns up to <see cref="PageSize"/> keys that have new rows, in order, starting at a key.</summary>
    Task<IReadOnlyList<string>> FindNewAsync(string service, string from);

    /// <summary>Lists rows of different keys from one snapshot, by number. Each row has <c>{}</c> in place of its arguments.</summary>
    /// <remarks>
    /// The list of a key has its first <see cref="RowListing.MaxNew"/> new rows by commit order, or else by number. Of the rows that are not
    /// new, it has the jobs, the messages that have the name of a listed new row, and the first <see cref="RowListing.MaxDue"/> messages that
    /// <see cref="RowListing.DueBy"/> selects, by due time and number. If a listed cancellation has no name, and its method is not
    /// <see cref="CancellationMethods.Job"/>, the list also has all messages with a <see cref="StoredMessage.ScheduledFor"/>.
    /// </remarks>
    Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> ListAsync(IReadOnlyList<RowListing> keys);

    /// <summary>Stores admissions of different keys. Returns whether each was stored. It does not wait for a locked row, but fails that admission.</summary>
    Task<IReadOnlyList<bool>> AdmitAsync(IReadOnlyList<Admission> admissions);

    /// <summary>Returns the last record of a key, even if that record has expired; null if there is none.</summary>
    Task<JobRecord?> FindRecordAsync(DurableKey key);

    /// <summary>Returns the records that a search finds, the latest expiry first.</summary>
    Task<IReadOnlyList<ScannedRecord>> SearchRecordsAsync(JobRecordSearch search);

    /// <summary>Returns the last keys of runs that have a record, a message or state, in descending order.</summary>
    /// <remarks>Other keys in the range, such as the children of a run, are scanned but do not count toward the limit.</remarks>
    Task<IReadOnlyList<string>> ListRunKeysAsync(RunKeyRange range);

    /// <summary>Deletes up to <see cref="RemovalBatch"/> expired records. Returns whether more may remain.</summary>
    Task<bool> RemoveExpiredAsync(DateTimeOffset now);
}

/// <summary>The positions from which the free jobs of a service are taken.</summary>
/// <param name="Ready">The lowest number of a job without a due time; null to take no such job.</param>
/// <param name="Due">The earliest time of a postponed job; null to take no postponed job.</param>
internal readonly record struct JobCursor(long? Ready, DateTimeOffset? Due);

/// <summary>A request for jobs. It takes postponed jobs if its cursor has a due time, and otherwise ready jobs.</summary>
internal sealed record JobTake(string Service, JobCursor From, int Limit, DateTimeOffset Now, DateTimeOffset LeaseEnd)
{
    /// <summary>The numbers of the jobs that the worker cannot run.</summary>
    public long[] Skipped { get; init; } = [];
}

/// <summary>A change of a leased row that applies only while its lease ends at <paramref name="Lease"/>.</summary>
/// <param name="Key">The job's key.</param>
/// <param name="Message">The row.</param>
/// <param name="Lease">The lease that the row must have.</param>
/// <param name="Update">The new columns. Its times are whole milliseconds.</param>
internal sealed record JobMove(DurableKey Key, MessageName Message, DateTimeOffset Lease, RowUpdate Update);

/// <summary>What happens together with the deletion of a job's row.</summary>
/// <param name="Key">The job's key.</param>
/// <param name="Message">The row.</param>
/// <param name="Record">Replaces the key's record; null to store none.</param>
internal sealed record JobEnd(DurableKey Key, MessageName Message, JobRecord? Record)
{
    /// <summary>Whether a row that <see cref="StoredMessage.IsHeld"/> stays. A key's commit ignores this value.</summary>
    public bool KeepsStarted { get; init; }
}

/// <summary>A row of <c>mesh_job_end</c>. A stored format.</summary>
/// <param name="Method">The job's method.</param>
/// <param name="State"><c>succeeded</c>, <c>canceled</c>, <c>replaced</c> or <c>discarded</c>.</param>
/// <param name="Attempts">The number of attempts that have counted.</param>
/// <param name="Enqueued">When the job was enqueued; null if that is unknown.</param>
/// <param name="Started">When the attempt began that has ended the job; null if no attempt has ended it.</param>
/// <param name="Ended">When the job has ended.</param>
/// <param name="Expires">When the record may be deleted.</param>
internal sealed record JobRecord(
    string Method, string State, int Attempts, DateTimeOffset? Enqueued, DateTimeOffset? Started, DateTimeOffset Ended, DateTimeOffset Expires);
