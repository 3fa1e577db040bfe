namespace Mesh.Storage.Sqlite;

/// <summary>Durable keys in the file <c>state.db</c> of a directory, which the processes of one machine may share.</summary>
internal sealed class SqliteDatabase : IStateDatabase
{
    public const string FileName = "state.db";

    private readonly string _directory;
    private readonly SyncRule _sync;
    private DirectoryLock? _lock;
    private SqliteSession? _writer;
    private SqliteSession? _reader; // waits for no commit
    private SqliteSession? _queries; // a slow query delays no request

    /// <param name="directory">The directory; it is made if it is missing.</param>
    /// <param name="syncs">Whether each commit outlives the machine, and not only its process: see <see cref="SyncRule"/>.</param>
    public SqliteDatabase(string directory, bool syncs = true) => (_directory, _sync) = (directory, new(syncs));

    /// <summary>Whether <see cref="OpenAsync"/> refuses a file of Mesh 1.x, instead of upgrading it.</summary>
    public bool MustExist { get; init; }

    /// <inheritdoc/>
    public int Writers => 1;

    /// <inheritdoc/>
    public long LostConnections => 0;

    /// <inheritdoc/>
    public IStateArchive Archive => new SqliteArchive(File, _writer!, _reader!);

    /// <inheritdoc/>
    public IWorkTables Work => new SqliteWorkTables(_writer!, _reader!);

    /// <inheritdoc/>
    public INodeTable Nodes => new SqliteNodes(_writer!, _reader!);

    /// <inheritdoc/>
    public IInboxTable Inbox => new SqliteInbox(_writer!, _queries!, WaitsForDisk);

    /// <inheritdoc/>
    public IJobTables Jobs => new SqliteJobs(_writer!, _reader!, WaitsForDisk);

    /// <inheritdoc/>
    public ICollectionTables Collections => new SqliteCollections(_writer!, _reader!);

    /// <inheritdoc/>
    public IIndexTables Indexes => new SqliteIndexTables(_writer!, _queries!);

    private string File => Path.Combine(_directory, FileName);

    /// <inheritdoc/>
    public Task OpenAsync(CancellationToken cancellation) => Task.Run(
        async () =>
        {
            _lock ??= DirectoryLock.Take(_directory);
            (_writer, _reader, _queries) = await SqliteFile.OpenAsync(File, MustExist, cancellation).ConfigureAwait(false);
        },
        cancellation);

    public async Task ResetAsync(Func<Task> resetDatabase, CancellationToken cancellationToken)
    {
        await resetDatabase().ConfigureAwait(false);
        await _writer!.WriteAsync(
            isDurable: false, session => DataTables.All.Sum(table => session.Execute($"delete from {table}")), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys) => _writer!.WriteAsync<IReadOnlyList<StoredState>>(
        isDurable: false,
        session => [.. keys.Select(key => SqliteStatements.Claim(session, key))]);

    /// <inheritdoc/>
    public Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits) => _writer!.WriteAsync<IReadOnlyList<bool>>(
        isDurable: WaitsForDisk(),
        session => [.. commits.Select(commit => SqliteStatements.TryCommit(session, commit))]);

    /// <inheritdoc/>
    public Task<StoredRow?> ReadAsync(DurableKey key) => _reader!.RunAsync(session => SqliteStatements.Read(session, key));

    /// <inheritdoc/>
    public Task<StoredReply?> FindReplyAsync(Guid id) => _reader!.RunAsync(session => SqliteReplies.Find(session, id));

    /// <inheritdoc/>
    public IBulkDeletion BulkDeletion => new SqliteBulkDeletion(_writer!, _reader!);

    /// <inheritdoc/>
    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) =>
        _writer!.WriteAsync(isDurable: false, session => keys.Sum(key => SqliteStatements.Release(session, key)));

    /// <inheritdoc/>
    public Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from) =>
        _queries!.RunAsync(session => SqliteStatements.FindEmptyKeys(session, service, from));

    /// <inheritdoc/>
    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now) =>
        _writer!.WriteAsync<IReadOnlyList<IReadOnlyList<StoredMessage>>>(
            isDurable: false,
            session => [.. mailboxes.Select(mailbox => SqliteMailboxes.Take(session, mailbox, now))]);

    /// <inheritdoc/>
    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update) =>
        _writer!.WriteAsync(isDurable: false, session => SqliteMailboxes.Update(session, key, message, update));

    /// <inheritdoc/>
    public Task NoteReminderAsync(Guid id, DurableKey key, string mark) =>
        _writer!.WriteAsync(isDurable: false, session => SqliteReplies.NoteReminder(session, id, key, mark));

    /// <inheritdoc/>
    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now) =>
        _reader!.RunAsync(session => SqliteMailboxes.FindPostponed(session, key, now));

    /// <inheritdoc/>
    public Task<int> CountMailAsync(DurableKey key, int limit) => _reader!.RunAsync(session => SqliteMailboxes.Count(session, key, limit));

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        _reader!.RunAsync(session => SqliteMailboxes.List(session, key, methods, limit, areDelayed));

    /// <inheritdoc/>
    public Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false) =>
        _reader!.RunAsync(session => SqliteMailboxes.FindMail(session, service, from, skipsJobs));

    /// <inheritdoc/>
    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after) =>
        _reader!.RunAsync(session => SqliteMailboxes.FindNewestMail(session, service, after));

    /// <inheritdoc/>
    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) =>
        _reader!.RunAsync(session => SqliteMailboxes.FindDue(session, service, from, until, skipsJobs));

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services) =>
        _reader!.RunAsync(session => SqliteMailboxes.FindServicesWithMail(session, services));

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(
        IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) =>
        _reader!.RunAsync(session => SqliteMailboxes.FindServicesWithDueWork(session, services, from, until));

    /// <inheritdoc/>
    public async Task<long> RemoveOldRepliesAsync(long? passed)
    {
        var period = await _writer!.WriteAsync(isDurable: false, session =>
        {
            session.Execute(SqliteCollectionSchema.DropUntracked);
            return SqliteReplies.RemoveOld(session, passed);
        }).ConfigureAwait(false);
        if (_sync.LeavesSome)
        {
            await _writer.RunAsync(SqliteStatements.SyncAll).ConfigureAwait(false); // this runs once a minute
        }

        return period;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _queries?.Dispose();
        _reader?.Dispose();
        _writer?.Dispose();
        _lock?.Dispose();
        return ValueTask.CompletedTask;
    }

    private bool WaitsForDisk()
    {
        lock (_sync) // commits and sends ask concurrently
        {
            return _sync.Waits(new TimeSpan(Environment.TickCount64 * TimeSpan.TicksPerMillisecond));
        }
    }
}
