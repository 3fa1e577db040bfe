using Mesh.Storage.Groups;

namespace Mesh.Storage;

/// <summary>
/// Where durable keys live. The nodes of a process share one, and any thread may call it. A key has one commit under way at a time.
/// </summary>
/// <remarks>
/// While the store can't be reached, calls wait for it until their token is cancelled. The token never stops what has begun: only the wait
/// for it.
/// </remarks>
internal sealed class StateStore : IAsyncDisposable
{
    private const int Readers = 2, Claimers = 2, Takers = 2; // the default pool has connections for these beside those of commits
    private const int Senders = 2;

    private static readonly TimeSpan ReplyRemovalInterval = TimeSpan.FromMinutes(1);

    private readonly IStateDatabase _database;
    private readonly StoreOptions _options;
    private readonly GroupRunner _claims;
    private readonly GroupRunner _commits;
    private readonly GroupRunner _takes;
    private readonly GroupRunner _comparisons;
    private readonly GroupRunner _rows;
    private readonly GroupRunner _sends;
    private readonly GroupRunner _blockedSends; // retries the sends that have met a lock, so that they delay no other send
    private readonly GroupRunner _releases;
    private readonly ReadQueue _reads;
    private readonly RowCleanup _rowCleanup;
    private readonly RowCleanup _inboxCleanup;
    private readonly RowCleanup _recordCleanup;
    private readonly ITimer _removalTimer;
    private Task _removal = Task.CompletedTask;
    private ReplyPeriod? _period;
    private volatile bool _isResetting;
    private volatile bool _hasKeptMessages;

    private StateStore(IStateDatabase database, StoreOptions options)
    {
        (_database, _options) = (database, options);
        Maintenance = new MaintenanceMonitor(options.Clock);
        Collections = new(database, options);
        Indexes = new(database, options);
        _reads = new(Readers, options);
        _rowCleanup = new(MaintenanceTasks.RowCleanup, RemoveUnusedRowsAsync, Maintenance, options.Clock);
        _inboxCleanup = new(MaintenanceTasks.InboxCleanup, () => Inbox.RemoveExpiredAsync(DueClock.GetUtcNow()), Maintenance, options.Clock);
        BackgroundJobs = new(database.Jobs, database.Writers, options, _reads);
        _recordCleanup = new(MaintenanceTasks.JobRecordCleanup, () => database.Jobs.RemoveExpiredAsync(DueClock.GetUtcNow()), Maintenance, options.Clock);
        _sends = new GroupRunner(
            group => SendEntry.RunAsync(Inbox, group, DueClock), Math.Min(Senders, database.Writers), options.MaxWaiting, options.Clock);
        _blockedSends = new GroupRunner(group => SendEntry.RunAsync(Inbox, group, DueClock), maxGroups: 1, options.MaxWaiting, options.Clock);
        _claims = new GroupRunner(
            group => ClaimEntry.RunAsync(database, group, DueClock),
            Math.Min(Claimers, database.Writers), options.MaxWaiting, options.Clock);
        _commits = new GroupRunner(
            group => CommitEntry.RunAsync(database, group, options.Together, DueClock),
            database.Writers, options.MaxWaiting, options.Clock);
        _takes = new GroupRunner(
            group => TakeEntry.RunAsync(database, group, DueClock),
            Math.Min(Takers, database.Writers), options.MaxWaiting, options.Clock);
        _comparisons = new GroupRunner(group => CompareEntry.RunAsync(database, group), database.Writers, options.MaxWaiting, options.Clock);
        _rows = new GroupRunner(group => RowEntry.RunAsync(database, group), database.Writers, options.MaxWaiting, options.Clock);
        _releases = new GroupRunner(group => ReleaseEntry.RunAsync(database, group), maxGroups: 1, options.MaxWaiting, options.Clock);
        var interval = options.RunsCleanup ? ReplyRemovalInterval : Timeout.InfiniteTimeSpan;
        _removalTimer = options.Clock.CreateTimer(_ => StartRemoval(), null, interval, interval);
    }

    /// <summary>How often a connection was lost. Keys that were loaded before the last time are checked before they answer.</summary>
    public long LostConnections => _database.LostConnections;

    /// <inheritdoc cref="IStateDatabase.Id"/>
    public DatabaseId? Id => _database.Id;

    /// <summary>Whether <see cref="Archive"/> is available.</summary>
    public bool HasArchive => _database.Archive is not null;

    /// <inheritdoc cref="IStateDatabase.Work"/>
    public IWorkTables? Work => _database.Work;

    /// <inheritdoc cref="IStateDatabase.Nodes"/>
    public INodeTable? Nodes => _database.Nodes;

    /// <inheritdoc cref="IStateDatabase.ConnectionLimit"/>
    public IConnectionLimit? ConnectionLimit => _database.ConnectionLimit;

    /// <inheritdoc cref="IStateDatabase.ApplicationTables"/>
    public IApplicationTables? ApplicationTables => _database.ApplicationTables;

    /// <summary>Whether a test is resetting the store. The store's statements wait meanwhile.</summary>
    public bool IsResetting => _isResetting;

    /// <summary>The failures of the store's own maintenance.</summary>
    public MaintenanceMonitor Maintenance { get; }

    public CollectionStore Collections { get; }

    public IndexStore Indexes { get; }

    public JobStore BackgroundJobs { get; }

    /// <inheritdoc cref="IStateDatabase.CollectionTablesError"/>
    public string? CollectionTablesError => _database.CollectionTablesError;

    /// <inheritdoc cref="IStateDatabase.Findings"/>
    public StoreFindings Findings => _database.Findings;

    /// <summary>The store's operator functions. They neither wait nor retry.</summary>
    public IStateArchive Archive => _database.Archive ?? throw new NotSupportedException(
        "Cannot export, import or list stored data in this kind of state store. Store the state in SQLite or PostgreSQL.");

    /// <summary>The inbox. Its methods neither wait nor retry.</summary>
    public IInboxTable Inbox => _database.Inbox ?? throw new NotSupportedException("This kind of state store has no inbox.");

    /// <summary>Whether a claim, a commit, a send or a read is waiting or running, or <see cref="IStateDatabase.IsBusy"/> is true.</summary>
    public bool IsBusy => _claims.IsBusy || _commits.IsBusy || _takes.IsBusy || _comparisons.IsBusy || _rows.IsBusy || _sends.IsBusy
        || _reads.IsBusy || _blockedSends.IsBusy || _releases.IsBusy || Collections.IsBusy || Indexes.IsBusy || BackgroundJobs.IsBusy
        || ApplicationTables is { IsBusy: true } || _database.IsBusy;

    public TimeProvider DueClock => _options.DueClock ?? _options.Clock;

    /// <summary>Opens a database, and makes or updates its tables. The store owns it from then on.</summary>
    /// <exception cref="StoreRefusedException">It can't be used: the message says what to do.</exception>
    /// <exception cref="StoreUnavailableException">It could not be reached in time, or still belongs to Mesh 1.x.</exception>
    public static async Task<StateStore> OpenAsync(IStateDatabase database, StoreOptions options, CancellationToken cancellationToken)
    {
        try
        {
            await Retry.UntilAsync(() => database.OpenAsync(cancellationToken), options, cancellationToken).ConfigureAwait(false);
            return new StateStore(database, options);
        }
        catch
        {
            await database.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a semaphore that resumes callers as the store does.</summary>
    public FifoSemaphore NewSemaphore(int places) => new(places, _options.Resumption);

    /// <inheritdoc cref="StoreOptions.Resumption"/>
    public TaskCreationOptions Resumption => _options.Resumption;

    /// <summary>Makes the caller the only one who may write a key, and loads it. Waits for a commit of the key that is under way.</summary>
    /// <exception cref="StoreRefusedException">The key can't be stored: it is too long, or not valid Unicode.</exception>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public async Task<ClaimedKey> ClaimAsync(DurableKey key, CancellationToken cancellationToken, TakeOffer? firstBatch = null)
    {
        if (key.Validate() is { } fault)
        {
            throw new StoreRefusedException(fault);
        }

        var entry = new ClaimEntry(key, _options.NewClaim(), _options.Resumption, cancellationToken) { FirstBatch = firstBatch };
        return await RunAsync(_claims, entry, entry.Result).ConfigureAwait(false);
    }

    /// <summary>Reads the last committed state of a key without claiming it.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public async Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken) =>
        (await ReadRowAsync(key, _database.ReadConfirmedAsync, cancellationToken).ConfigureAwait(false))?.Stored ?? StoredState.None;

    /// <summary>Reads a row ahead of all waiting reads. Unlike <see cref="ReadAsync"/>, it does not wait for a standby.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async Task<StoredState> PollAsync(DurableKey key, CancellationToken cancellationToken) =>
        (await _reads.RunAsync(() => _database.ReadAsync(key), isUrgent: true, cancellationToken).ConfigureAwait(false))?.Stored
            ?? StoredState.None;

    /// <summary>Does the same as <see cref="ReadAsync"/>, and waits while the store is a standby.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public async Task<StoredState> ReadFromPrimaryAsync(DurableKey key, CancellationToken cancellationToken) =>
        (await ReadRowAsync(key, _database.ReadFromPrimaryAsync, cancellationToken).ConfigureAwait(false))?.Stored ?? StoredState.None;

    /// <summary>
    /// Does the same as <see cref="IsCurrentAsync"/>, and waits while the store is a standby. Concurrent calls share a statement, which is
    /// sent after each of them has begun.
    /// </summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<bool> CompareWithPrimaryAsync(KeyVersion key, CancellationToken cancellationToken)
    {
        var entry = new CompareEntry(key, _options.Resumption, cancellationToken);
        return RunAsync(_comparisons, entry, entry.Result);
    }

    /// <summary>Reads the row of a valid key from the primary. Concurrent calls share a statement, which is sent after each of them has begun.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<RowRead> ReadInGroupAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var entry = new RowEntry(key, _options.Resumption, cancellationToken);
        return RunAsync(_rows, entry, entry.Result);
    }

    /// <summary>Stores what a request changed, all or nothing. Other keys that commit at the time share the transaction.</summary>
    /// <param name="commit">The changes.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="isBrief">Whether the caller's continuation is brief, so that it may run on the thread that committed.</param>
    public Task<CommitResult> CommitAsync(KeyCommit commit, CancellationToken cancellationToken, bool isBrief = false)
    {
        if (commit.Fault(_options.MaxStateBytes) is { } fault)
        {
            return Task.FromResult(new CommitResult(CommitOutcome.Refused, fault));
        }

        if (commit.Sent.Count > 0)
        {
            commit = commit with { Sent = [.. commit.Sent.Select(sent => sent with { Id = sent.Id ?? NewMessageId(sent.SentAt) })] };
        }

        if (commit.Transaction is { } transaction)
        {
            return transaction.CommitAsync(commit, cancellationToken);
        }

        var entry = new CommitEntry(commit, isBrief ? TaskCreationOptions.None : _options.Resumption, cancellationToken);
        return RunAsync(_commits, entry, entry.Result);
    }

    /// <summary>
    /// Stores the messages of each item whose ID the inbox does not have, all or nothing. Concurrent sends share the transaction.
    /// </summary>
    /// <param name="items">At least one item. The IDs are distinct.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<SendResult> SendAsync(IReadOnlyList<InboxItem> items, CancellationToken cancellationToken)
    {
        InboxItem[] named =
            [.. items.Select(item => item with { Messages = [.. item.Messages.Select(message => message with { Id = NewMessageId() })] })];
        var entry = new SendEntry(named, _options.Resumption, cancellationToken);
        var result = await RunAsync(_sends, entry, entry.Result).ConfigureAwait(false);
        for (var pause = new Pause(); entry.IsBlocked;)
        {
            await Task.Delay(pause.Next(), _options.Clock, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellationToken.IsCancellationRequested)
            {
                break;
            }

            entry = entry.Repeat();
            result = await RunAsync(_blockedSends, entry, entry.Result).ConfigureAwait(false);
        }

        return result;
    }

    /// <inheritdoc cref="IInboxTable.RenewAsync"/>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task RenewInboxIdsAsync(Guid[] ids, TimeSpan retention, CancellationToken cancellationToken) => _reads.RunAsync(
        async () =>
        {
            await Inbox.RenewAsync(ids, retention, DueClock.GetUtcNow()).ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    /// <summary>Returns a random id for a message or a reminder.</summary>
    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        BitConverter.TryWriteBytes(bytes, _options.NewClaim());
        BitConverter.TryWriteBytes(bytes[8..], _options.NewClaim());
        return new Guid(bytes);
    }

    /// <summary>
    /// Finds the reply to a request that has run. Only for keys that the caller has claimed: otherwise it may still run elsewhere.
    /// </summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<StoredReply?> FindReplyAsync(Guid id, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => _database.FindReplyAsync(id), cancellationToken);

    /// <summary>Returns the IDs for which <see cref="FindReplyAsync"/> finds a reply.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<Guid>> FindReplyIdsAsync(IReadOnlyList<Guid> ids, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => _database.FindReplyIdsAsync(ids), cancellationToken);

    /// <summary>Reads a number from the application's tables, and a key's version from the same snapshot. Needs PostgreSQL.</summary>
    /// <param name="key">The key.</param>
    /// <param name="expression">The SQL for a <c>bigint</c>, with the parameter <c>$1</c>.</param>
    /// <param name="argument">The parameter's value.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public async Task<(long Number, RowVersion Version)> ReadNumberAsync(
        DurableKey key, string expression, string argument, CancellationToken cancellationToken)
    {
        var sql = $"select {expression}, coalesce(claim, 0), coalesce(version, 0) from (select) one left join mesh_state on service = $2 and key = $3";
        var rows = await _reads.RunAsync(
            () => ApplicationTables!.QueryAsync(
                sql, [argument, key.Service, key.Key], row => (row.GetInt64(0), new RowVersion(row.GetInt64(1), row.GetInt64(2)))),
            cancellationToken).ConfigureAwait(false);
        return rows[0];
    }

    /// <summary>Whether a key still has the claim and the version that its owner knows.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public async Task<bool> IsCurrentAsync(KeyVersion key, CancellationToken cancellationToken) =>
        await ReadRowAsync(key.Key, _database.ReadAsync, cancellationToken).ConfigureAwait(false) is { } row && row.Claim == key.Claim
        && row.Stored.Version == key.Version;

    /// <summary>
    /// Deletes the row of a key that holds nothing, when its owner passivates it. A key with state, reminders or another owner stays.
    /// </summary>
    /// <remarks>
    /// Concurrent calls share a statement, and closing the store waits for them, so the caller need not wait. If the queue is full or the
    /// store fails, the row stays for <see cref="RemoveEmptyKeysAsync"/>.
    /// </remarks>
    public Task ReleaseAsync(KeyVersion key, CancellationToken cancellationToken)
    {
        var entry = new ReleaseEntry(key, _options.Resumption, cancellationToken);
        return RunAsync(_releases, entry, entry.Result);
    }

    /// <inheritdoc cref="IStateDatabase.BulkDeletion"/>
    public IBulkDeletion BulkDeletion => _database.BulkDeletion;

    /// <summary>Deletes the empty rows in one page of a service's keys. Returns the start of the next page, or null at the end.</summary>
    /// <param name="service">The service.</param>
    /// <param name="from">The first key of the page.</param>
    /// <param name="isUnused">
    /// Returns whether no node has a key in memory. It is called after the row was read, so a key that is loaded later has a new claim, and
    /// keeps its row. A wrong answer loses no data, but the next commit of the key's owner fails.
    /// </param>
    /// <exception cref="DatabaseException">The store failed. The method does not retry.</exception>
    public Task<string?> RemoveEmptyKeysAsync(string service, string from, Func<string, bool> isUnused) => Maintenance.RunAsync(
        MaintenanceTasks.EmptyKeyCleanup,
        async () =>
        {
            var page = await _database.FindEmptyKeysAsync(service, from).ConfigureAwait(false);
            KeyVersion[] unused = [.. page.Keys.Where(row => isUnused(row.Key.Key))];
            if (unused.Length > 0)
            {
                await _database.ReleaseAsync(unused).ConfigureAwait(false);
            }

            return page.Next;
        },
        service);

    /// <summary>
    /// Returns the messages that are ready in a key's mailbox, in order, as a <see cref="MailboxBatch"/>. Only for keys that the caller has
    /// claimed. See <see cref="IStateDatabase.TakeAsync"/> for the rows that become running.
    /// </summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<StoredMessage>> TakeAsync(MailboxRead read, CancellationToken cancellationToken)
    {
        var entry = new TakeEntry(read, _options.Resumption, cancellationToken);
        return RunAsync(_takes, entry, entry.Result);
    }

    /// <inheritdoc cref="IStateDatabase.UpdateAsync"/>
    /// <remarks>An urgent call does not wait behind reads. A node has one urgent call at a time.</remarks>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update, bool isUrgent, CancellationToken cancellationToken) =>
        _reads.RunAsync(
            async () =>
            {
                await _database.UpdateAsync(key, message, update).ConfigureAwait(false);
                return true;
            },
            isUrgent,
            cancellationToken);

    /// <inheritdoc cref="IStateDatabase.NoteReminderAsync"/>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task NoteReminderAsync(Guid id, DurableKey key, string mark, CancellationToken cancellationToken) => _reads.RunAsync(
        async () =>
        {
            await _database.NoteReminderAsync(id, key, mark).ConfigureAwait(false);
            return true;
        },
        cancellationToken);

    /// <inheritdoc cref="IStateDatabase.FindPostponedAsync"/>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => _database.FindPostponedAsync(key, now), cancellationToken);

    /// <inheritdoc cref="IStateDatabase.CountMailAsync"/>
    /// <remarks>It goes before other reads: a commit waits for it, and after a fault thousands of keys read at once.</remarks>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<int> CountMailAsync(DurableKey key, int limit, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => _database.CountMailAsync(key, limit), isUrgent: true, cancellationToken);

    /// <inheritdoc cref="IStateDatabase.ListMailAsync"/>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<StoredMessage>> ListMailAsync(
        DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => _database.ListMailAsync(key, methods, limit, areDelayed), cancellationToken);

    /// <inheritdoc cref="IStateDatabase.FindMailAsync"/>
    /// <param name="service">The service.</param>
    /// <param name="from">The <see cref="MailFound.Next"/> of the page before; null begins with the first key.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="skipsJobs">Whether the search ignores jobs, because workers run them.</param>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<MailFound> FindMailAsync(string service, string? from, CancellationToken cancellationToken, bool skipsJobs = false) =>
        _reads.RunAsync(
            () => Maintenance.RunAsync(MaintenanceTasks.MessageSearch, () => _database.FindMailAsync(service, from ?? "", skipsJobs), service),
            cancellationToken);

    /// <inheritdoc cref="IStateDatabase.FindNewestMailAsync"/>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => _database.FindNewestMailAsync(service, after), cancellationToken);

    /// <summary>
    /// Finds the keys of a service that have to be woken by now, or have a postponed message that is due: earliest first, at most 1,000.
    /// </summary>
    /// <param name="service">The service.</param>
    /// <param name="from">The <see cref="DueFound.Next"/> of the page before; null begins with the first ones.</param>
    /// <param name="late">Only those that are overdue by at least this time.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="skipsJobs">Whether the search ignores jobs, because workers run them.</param>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<DueFound> FindDueAsync(
        string service, DuePlace? from, TimeSpan late, CancellationToken cancellationToken, bool skipsJobs = false) => _reads.RunAsync(
        () => Maintenance.RunAsync(
            MaintenanceTasks.ReminderSearch,
            () => _database.FindDueAsync(service, from ?? new(KeyWake.Earliest, ""), DueClock.GetUtcNow() - late, skipsJobs),
            service),
        cancellationToken);

    /// <summary>Returns the first time, at or after a given time, at which a reminder or a retry is due; null if there is none.</summary>
    public async Task<DateTimeOffset?> FindNextDueAsync(string service, DateTimeOffset from, CancellationToken cancellationToken) =>
        (await _reads.RunAsync(() => _database.FindDueAsync(service, new(from, ""), DateTimeOffset.MaxValue.AddDays(-1)), cancellationToken)
            .ConfigureAwait(false)).FirstDue;

    /// <summary>Finds the keys of a service that are kept active, at most 1,000.</summary>
    /// <param name="service">The service.</param>
    /// <param name="from">The <see cref="DueFound.Next"/> of the previous page; null for the first page.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<DueFound> FindKeptActiveAsync(string service, DuePlace? from, CancellationToken cancellationToken) => _reads.RunAsync(
        () => Maintenance.RunAsync(
            MaintenanceTasks.ReminderSearch, () => _database.FindDueAsync(service, from ?? DuePlace.First, KeyWake.BeforeEarliest), service),
        cancellationToken);

    /// <summary>Returns those of the given services for which <see cref="FindMailAsync"/> may find keys.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services, CancellationToken cancellationToken) =>
        FindServicesAsync(MaintenanceTasks.MessageSearch, () => _database.FindServicesWithMailAsync(services), cancellationToken);

    /// <summary>Returns those of the given services for which <see cref="FindDueAsync"/> may find keys.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(IReadOnlyList<string> services, CancellationToken cancellationToken) =>
        FindServicesAsync(
            MaintenanceTasks.ReminderSearch,
            () => _database.FindServicesWithDueWorkAsync(services, KeyWake.Earliest, DueClock.GetUtcNow()),
            cancellationToken);

    /// <summary>Returns those of the given services for which <see cref="FindKeptActiveAsync"/> may find keys.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many wait for it.</exception>
    public Task<IReadOnlyList<string>> FindServicesWithKeptKeysAsync(IReadOnlyList<string> services, CancellationToken cancellationToken) =>
        FindServicesAsync(
            MaintenanceTasks.ReminderSearch,
            () => _database.FindServicesWithDueWorkAsync(services, DuePlace.First.Due, KeyWake.BeforeEarliest),
            cancellationToken);

    /// <inheritdoc cref="IStateDatabase.ResetAsync"/>
    /// <returns>Whether the outbox was used during the reset, so that messages may be waiting.</returns>
    public async Task<bool> ResetAsync(Func<Task> resetDatabase, CancellationToken cancellationToken)
    {
        (_isResetting, _hasKeptMessages) = (true, false);
        try
        {
            await _database.ResetAsync(resetDatabase, cancellationToken).ConfigureAwait(false);
            return _hasKeptMessages;
        }
        finally
        {
            _isResetting = false;
        }
    }

    /// <inheritdoc cref="IStateDatabase.KeepInResetAsync"/>
    public Task KeepInResetAsync(IEnumerable<Guid> messageIds, CancellationToken cancellationToken)
    {
        _hasKeptMessages = true;
        return _database.KeepInResetAsync(messageIds, cancellationToken);
    }

    /// <summary>Waits for what is under way, and closes the database.</summary>
    public async ValueTask DisposeAsync()
    {
        await _removalTimer.DisposeAsync().ConfigureAwait(false);
        await _removal.ConfigureAwait(false);
        await _rowCleanup.DisposeAsync().ConfigureAwait(false);
        await _inboxCleanup.DisposeAsync().ConfigureAwait(false);
        await _recordCleanup.DisposeAsync().ConfigureAwait(false);
        await BackgroundJobs.DisposeAsync().ConfigureAwait(false);
        GroupRunner[] runners = [_claims, _commits, _takes, _comparisons, _rows, _sends, _blockedSends, _releases];
        await Task.WhenAll(runners.Select(runner => runner.DisposeAsync().AsTask())).ConfigureAwait(false);
        await _database.DisposeAsync().ConfigureAwait(false);
    }

    internal static async Task<T> RunAsync<T>(GroupRunner runner, GroupEntry entry, Task<T> result)
    {
        runner.Add(entry);
        using (entry.GiveUp.UnsafeRegister(_ => runner.GiveUp(entry), null))
        {
            return await result.ConfigureAwait(false);
        }
    }

    private Guid NewMessageId(DateTimeOffset? sentAt = null) => MessageIds.Create(NewId(), sentAt ?? DueClock.GetUtcNow());

    private Task<StoredRow?> ReadRowAsync(DurableKey key, Func<DurableKey, Task<StoredRow?>> read, CancellationToken cancellationToken) =>
        key.Validate() is null ? _reads.RunAsync(() => read(key), cancellationToken) : Task.FromResult<StoredRow?>(null);

    private Task<IReadOnlyList<string>> FindServicesAsync(
        string task, Func<Task<IReadOnlyList<string>>> find, CancellationToken cancellationToken) =>
        _reads.RunAsync(() => Maintenance.RunAsync(task, find), cancellationToken);

    private void StartRemoval()
    {
        if (_removal.IsCompleted)
        {
            _removal = RemoveOldRepliesAsync();
        }

        if (_database.CollectionTablesError is null)
        {
            _rowCleanup.Start();
        }

        if (_database.Inbox is not null)
        {
            _inboxCleanup.Start();
        }

        _recordCleanup.Start();
    }

    /// <summary>Deletes some rows of cleared collections or dropped indexes.</summary>
    private async Task<bool> RemoveUnusedRowsAsync() =>
        await _database.Collections.RemoveClearedAsync().ConfigureAwait(false)
        || await _database.Indexes.RemoveDroppedAsync().ConfigureAwait(false);

    private async Task RemoveOldRepliesAsync()
    {
        var clock = _options.Clock;
        try
        {
            var passed = _period is { } seen && seen.HasPassed(clock) ? seen.Number : (long?)null;
            var now = await Maintenance.RunAsync(MaintenanceTasks.ReplyCleanup, () => _database.RemoveOldRepliesAsync(passed)).ConfigureAwait(false);
            _period = ReplyPeriod.See(_period, now, clock);
        }
        catch (DatabaseException)
        {
            // The next run tries again. Maintenance reports a cleanup that keeps failing.
        }
    }
}
