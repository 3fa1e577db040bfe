namespace Mesh.Storage;

/// <summary>Leases the rows of jobs to workers, and keeps the records of jobs that have ended. Each method is one attempt.</summary>
/// <remarks>A job is <em>free</em> if it is ready or due, is not marked as started, and is the only message of its key.</remarks>
/// <exception cref="DatabaseException">Every method reports each failure with this exception.</exception>
internal interface IJobTables
{
    const int RemovalBatch = 1_000;
    const int CheckedRows = 16;

    /// <summary>Whether the index of the ready jobs exists. Without it, only keys run jobs.</summary>
    bool HasQueue => true;

    /// <summary>Whether the table of the records can be used. Without it, jobs end without records.</summary>
    bool HasRecords => true;

    /// <summary>Whether the database has a clock of its own, which all nodes share.</summary>
    bool HasClock => false;

    /// <summary>Returns the time of the database. Valid only if <see cref="HasClock"/> is true.</summary>
    Task<DateTimeOffset> ReadClockAsync() => throw new NotSupportedException();

    /// <summary>Returns where the free jobs of each service begin, in the order of the list.</summary>
    Task<IReadOnlyList<JobCursor>> FindFreeAsync(IReadOnlyList<string> services, DateTimeOffset now);

    /// <summary>Marks free jobs as started, and postpones them until their lease ends. Returns the rows as they were before.</summary>
    Task<IReadOnlyList<MessageItem>> TakeAsync(JobTake take);

    /// <summary>Applies each move whose row has the expected due time, or was already moved. Returns whether each move holds.</summary>
    Task<IReadOnlyList<bool>> MoveAsync(IReadOnlyList<JobMove> moves);

    /// <summary>Deletes jobs of different keys, and stores the records of those that existed. Returns whether each was deleted.</summary>
    Task<IReadOnlyList<bool>> EndAsync(IReadOnlyList<JobEnd> ends);

    /// <summary>Returns the keys that their owners must leave to workers, because they have a free job or a lease.</summary>
    /// <param name="service">The service.</param>
    /// <param name="keys">The keys to check.</param>
    /// <param name="leasesAfter">A lease counts if it ends after this time.</param>
    Task<IReadOnlyList<string>> FindWorkerKeysAsync(string service, IReadOnlyList<string> keys, DateTimeOffset leasesAfter);

    /// <summary>Returns the keys that have a ready or due job or cancellation among their first <see cref="CheckedRows"/> rows.</summary>
    Task<IReadOnlyList<string>> FindKeysWithDueJobsAsync(string service, IReadOnlyList<string> keys, DateTimeOffset now);

    /// <summary>Lists the jobs and the cancellations of a key by number, without their arguments.</summary>
    Task<IReadOnlyList<MessageItem>> ListAsync(DurableKey key);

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
/// <param name="Ready">The lowest number of a ready job; null to take no ready job.</param>
/// <param name="Due">The earliest time of a postponed job; null to take no postponed job.</param>
internal readonly record struct JobCursor(long? Ready, DateTimeOffset? Due);

/// <summary>A request for jobs. It takes postponed jobs if its cursor has a due time, and otherwise ready jobs.</summary>
internal sealed record JobTake(string Service, JobCursor From, int Limit, DateTimeOffset Now, DateTimeOffset LeaseEnd)
{
    /// <summary>The numbers of the jobs that the worker cannot run.</summary>
    public long[] Skipped { get; init; } = [];
}

/// <summary>A change of a postponed row that applies only while the row is due at <paramref name="From"/>.</summary>
/// <param name="Key">The job's key.</param>
/// <param name="Message">The row.</param>
/// <param name="From">The due time that the row must have.</param>
/// <param name="Tries">The attempts to store.</param>
/// <param name="Due">The new due time, in whole milliseconds; null parks the row.</param>
/// <param name="Body">The new arguments; null keeps them.</param>
internal sealed record JobMove(DurableKey Key, MessageName Message, DateTimeOffset From, int Tries, DateTimeOffset? Due, byte[]? Body = null);

/// <summary>What happens together with the deletion of a job's row.</summary>
/// <param name="Key">The job's key.</param>
/// <param name="Message">The row.</param>
/// <param name="Record">Replaces the key's record; null to store none.</param>
internal sealed record JobEnd(DurableKey Key, MessageName Message, JobRecord? Record)
{
    /// <summary>Whether the jobs that were enqueued with the same ID are deleted too, up to the next cancellation.</summary>
    public bool DropsDuplicates { get; init; }

    /// <summary>Whether a row that is marked as started stays. A key's commit ignores this value.</summary>
    public bool KeepsStarted { get; init; }

    /// <summary>
    /// The lowest number of a duplicate; null to delete none. A duplicate whose transaction has committed late precedes the job that has
    /// run. A row that has not started may itself be the duplicate.
    /// </summary>
    public long? DuplicatesFrom => (DropsDuplicates, KeepsStarted) switch
    {
        (false, _) => null,
        (_, true) => Message.Seq,
        _ => 0,
    };
}

/// <summary>A row of <c>mesh_job_end</c>. A stored format.</summary>
/// <param name="Method">The job's method.</param>
/// <param name="State"><c>succeeded</c>, <c>canceled</c> or <c>discarded</c>.</param>
/// <param name="Attempts">The number of attempts that have counted.</param>
/// <param name="Enqueued">When the job was enqueued; null if that is unknown.</param>
/// <param name="Started">When the attempt began that has ended the job; null if no attempt has ended it.</param>
/// <param name="Ended">When the job has ended.</param>
/// <param name="Expires">When the record may be deleted.</param>
internal sealed record JobRecord(
    string Method, string State, int Attempts, DateTimeOffset? Enqueued, DateTimeOffset? Started, DateTimeOffset Ended, DateTimeOffset Expires);
