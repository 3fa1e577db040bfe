using System.Collections.Concurrent;
using Npgsql;
using NpgsqlTypes;

namespace Mesh.Storage.Postgres;

/// <summary>Durable keys in PostgreSQL, which any number of processes may share.</summary>
internal sealed class PostgresDatabase : IStateDatabase, IPipelinedTakes
{
    private const int MinWriters = 2, MaxWriters = 4;
    private const int ConnectionsForOtherWork = 7; // two each for claims, mailboxes and reads or comparisons, and one for background jobs

    private readonly PostgresConnections _connections;
    private readonly PostgresMailboxes _mailboxes;
    private readonly PostgresInbox _inbox;
    private readonly PostgresJobs _jobs;
    private readonly ConcurrentDictionary<(CommitGroup Group, string Result, AddedRowCommit? Added), string> _commits = new();
    private readonly PostgresReplies _replies;
    private readonly PostgresInspector _inspector;
    private readonly PostgresApplicationTables _applicationTables;
    private volatile bool _hasCollectionTables; // an export must fail rather than leave out tables that the role cannot read
    private volatile bool _canUseCollectionTables;
    private volatile PostgresReset? _reset; // while the function of a reset runs

    /// <param name="connectionString">Npgsql's: <c>Host=…;Database=…;Username=…;Passfile=…</c></param>
    /// <param name="access">What the application supplies; null for nothing.</param>
    /// <exception cref="StoreRefusedException">It is no connection string.</exception>
    public PostgresDatabase(string connectionString, PostgresAccess? access = null)
    {
        _connections = new PostgresConnections(connectionString, access);
        _mailboxes = new PostgresMailboxes(_connections);
        _inbox = new PostgresInbox(_connections);
        _jobs = new PostgresJobs(_connections);
        _replies = new PostgresReplies(_connections);
        _inspector = new PostgresInspector(_connections);
        _applicationTables = new PostgresApplicationTables(this, _connections);
    }

    /// <summary>Whether <see cref="OpenAsync"/> refuses a database without the tables of Mesh 2, instead of creating or upgrading them.</summary>
    public bool MustExist { get; init; }

    /// <inheritdoc/>
    /// <remarks>A small pool keeps connections for reads, which must continue while commits wait for a standby.</remarks>
    public int Writers => Math.Clamp(_connections.PoolSize - ConnectionsForOtherWork, MinWriters, MaxWriters);

    /// <inheritdoc/>
    public long LostConnections => _connections.Lost;

    /// <inheritdoc/>
    public bool IsBusy => _connections.IsBusy;

    /// <inheritdoc/>
    public DatabaseId? Id { get; private set; }

    /// <inheritdoc/>
    public IStateArchive Archive => new PostgresArchive(_connections, _hasCollectionTables);

    /// <inheritdoc/>
    public IWorkTables Work => new PostgresWorkTables(_connections);

    /// <inheritdoc/>
    public INodeTable Nodes => new PostgresNodes(_connections);

    /// <inheritdoc/>
    public IConnectionLimit ConnectionLimit => _connections.Limit;

    /// <inheritdoc/>
    public IApplicationTables ApplicationTables => _applicationTables;

    /// <inheritdoc/>
    public IInboxTable Inbox => _inbox;

    /// <inheritdoc/>
    public IJobTables Jobs => _jobs;

    /// <inheritdoc/>
    public IPipelinedTakes PipelinedTakes => this;

    /// <inheritdoc/>
    public ICollectionTables Collections => new PostgresCollections(_connections);

    /// <inheritdoc/>
    public IIndexTables Indexes => new PostgresIndexTables(_connections);

    /// <inheritdoc/>
    public string? CollectionTablesError => _canUseCollectionTables ? null : PostgresFaults.NoCollectionTables;

    /// <inheritdoc/>
    public StoreFindings Findings => _inspector.Findings;

    /// <inheritdoc/>
    public IBulkDeletion BulkDeletion => new PostgresBulkDeletion(_connections);

    private PostgresEmptyKeys EmptyKeys => new(_connections, _canUseCollectionTables);

    /// <summary>Borrows a session that runs this database's statements, so that a test can observe their plans.</summary>
    public Task<PostgresSession> BorrowSessionAsync() => _connections.OpenAsync(default);

    /// <inheritdoc/>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        _connections.Database = Id = await PostgresMigration.RunAsync(_connections, MustExist, cancellation).ConfigureAwait(false);
        await _connections.ReserveAsync(cancellation).ConfigureAwait(false);
        if (!MustExist)
        {
            await _inspector.PrepareAsync().ConfigureAwait(false);
            await _applicationTables.ReadLimitAsync().ConfigureAwait(false);
        }

        await _inbox.OpenAsync(Id).ConfigureAwait(false);
        await FindCollectionTablesAsync().ConfigureAwait(false);
    }

    public Task ResetAsync(Func<Task> resetDatabase, CancellationToken cancellationToken) => _connections.RunExclusivelyAsync(
        async () =>
        {
            var reset = _reset = new(_connections, Id);
            try
            {
                await resetDatabase().ConfigureAwait(false);
            }
            finally
            {
                _reset = null;
            }

            await reset.FinishAsync(cancellationToken).ConfigureAwait(false);
        },
        cancellationToken);

    /// <inheritdoc/>
    public Task KeepInResetAsync(IEnumerable<Guid> messageIds, CancellationToken cancellationToken) =>
        _reset?.KeepAsync(messageIds, cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredState>> ClaimAsync(IReadOnlyList<KeyClaim> keys) => _connections.RunAsync(CreateClaim(keys));

    /// <inheritdoc/>
    public Task<IReadOnlyList<bool>> CommitAsync(IReadOnlyList<KeyCommit> commits) => _connections.RunAsync(CreateCommit(commits));

    /// <inheritdoc/>
    public Task<(IReadOnlyList<StoredState> Result, IReadOnlyList<IReadOnlyList<StoredMessage>> Batches)> ClaimAndTakeAsync(
        IReadOnlyList<KeyClaim> keys, IReadOnlyList<MailboxTake> takes, DateTimeOffset now) =>
        _connections.RunPipelineAsync(CreateClaim(keys), PostgresMailboxes.CreateTake(takes, now));

    /// <inheritdoc/>
    public Task<(IReadOnlyList<bool> Result, IReadOnlyList<IReadOnlyList<StoredMessage>> Batches)> CommitAndTakeAsync(
        IReadOnlyList<KeyCommit> commits, IReadOnlyList<MailboxTake> takes, DateTimeOffset now) =>
        _connections.RunPipelineAsync(CreateCommit(commits), PostgresMailboxes.CreateTake(takes, now));

    /// <summary>Returns the statement for one commit, as part of a batch.</summary>
    /// <param name="commit">The commit.</param>
    /// <param name="result">See <see cref="PostgresStatements.Commit"/>.</param>
    public NpgsqlBatchCommand CreateCommand(KeyCommit commit, string result)
    {
        KeyCommit[] commits = [commit];
        var group = CommitArrays.Of(commits);
        var command = new NpgsqlBatchCommand(GetCommitSql(commits, group, result));
        CommitArrays.Add(command.Parameters, commits, group);
        return command;
    }

    /// <inheritdoc/>
    public Task<StoredRow?> ReadAsync(DurableKey key) => ReadAsync(PostgresStatements.Read, key);

    /// <inheritdoc/>
    public Task<StoredRow?> ReadConfirmedAsync(DurableKey key) => ReadAsync(PostgresStatements.ReadConfirmed, key, _connections.ReadTimeoutSeconds);

    /// <inheritdoc/>
    public Task<StoredRow?> ReadFromPrimaryAsync(DurableKey key) => ReadAsync(PostgresStatements.ReadFromPrimary, key, _connections.ReadTimeoutSeconds);

    /// <inheritdoc/>
    public Task<IReadOnlyList<RowRead>> ReadRowsAsync(IReadOnlyList<DurableKey> keys) => _connections.RunAsync(PostgresRowReads.Create(keys));

    /// <inheritdoc/>
    public Task<IReadOnlyList<bool>> CompareAsync(IReadOnlyList<KeyVersion> keys) => _connections.RunAsync(
        keys.Count == 1 ? PostgresStatements.CompareOne : PostgresStatements.Compare,
        parameters => Add(parameters, keys),
        rows => ReadPlacesAsync(rows, keys.Count));

    /// <inheritdoc/>
    public Task<StoredReply?> FindReplyAsync(Guid id) => _replies.FindAsync(id);

    /// <inheritdoc/>
    public Task<IReadOnlyList<Guid>> FindReplyIdsAsync(IReadOnlyList<Guid> ids) => _replies.FindIdsAsync(ids);

    /// <inheritdoc/>
    public Task ReleaseAsync(IReadOnlyList<KeyVersion> keys) => EmptyKeys.ReleaseAsync(keys);

    /// <inheritdoc/>
    /// <remarks>A role that may not read the collections cannot tell which keys are empty.</remarks>
    public Task<EmptyKeyPage> FindEmptyKeysAsync(string service, string from) =>
        _hasCollectionTables && !_canUseCollectionTables ? Task.FromResult(new EmptyKeyPage([], null)) : EmptyKeys.FindAsync(service, from);

    /// <inheritdoc/>
    public Task<IReadOnlyList<IReadOnlyList<StoredMessage>>> TakeAsync(IReadOnlyList<MailboxRead> mailboxes, DateTimeOffset now) =>
        _mailboxes.TakeAsync(mailboxes, now);

    /// <inheritdoc/>
    public Task UpdateAsync(DurableKey key, MessageName message, RowUpdate update) => _mailboxes.UpdateAsync(key, message, update);

    /// <inheritdoc/>
    public Task NoteReminderAsync(Guid id, DurableKey key, string mark) => _replies.NoteReminderAsync(id, key, mark);

    /// <inheritdoc/>
    public Task<long?> FindPostponedAsync(DurableKey key, DateTimeOffset now) => _mailboxes.FindPostponedAsync(key, now);

    /// <inheritdoc/>
    public Task<int> CountMailAsync(DurableKey key, int limit) => _mailboxes.CountMailAsync(key, limit);

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredMessage>> ListMailAsync(DurableKey key, IReadOnlyList<string> methods, int limit, bool areDelayed) =>
        _mailboxes.ListMailAsync(key, methods, limit, areDelayed);

    /// <inheritdoc/>
    public Task<MailFound> FindMailAsync(string service, string from, bool skipsJobs = false) => _mailboxes.FindMailAsync(service, from, skipsJobs);

    /// <inheritdoc/>
    public Task<IReadOnlyList<WaitingMail>> FindNewestMailAsync(string service, long after) =>
        _mailboxes.FindNewestMailAsync(service, after);

    /// <inheritdoc/>
    public Task<DueFound> FindDueAsync(string service, DuePlace from, DateTimeOffset until, bool skipsJobs = false) =>
        _mailboxes.FindDueAsync(service, from, until, skipsJobs);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindServicesWithMailAsync(IReadOnlyList<string> services) =>
        _mailboxes.FindServicesWithMailAsync(services);

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> FindServicesWithDueWorkAsync(
        IReadOnlyList<string> services, DateTimeOffset from, DateTimeOffset until) =>
        _mailboxes.FindServicesWithDueWorkAsync(services, from, until);

    /// <inheritdoc/>
    public async Task<long> RemoveOldRepliesAsync(long? passed)
    {
        await _inspector.InspectAsync().ConfigureAwait(false);
        await _applicationTables.ReadLimitAsync().ConfigureAwait(false);
        await FindCollectionTablesAsync().ConfigureAwait(false);
        return await _replies.RemoveOldAsync(passed).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _connections.DisposeAsync();

    private string GetCommitSql(IReadOnlyList<KeyCommit> commits, CommitGroup group, string result = "n") => _commits.GetOrAdd(
        (group, result, AddedRowCommit.Find(commits, group)), static kind => PostgresStatements.Commit(kind.Group, kind.Result, kind.Added));

    private static void Add(NpgsqlParameterCollection parameters, DurableKey key)
    {
        parameters.Add(new NpgsqlParameter<string> { TypedValue = key.Service });
        parameters.Add(new NpgsqlParameter<string> { TypedValue = key.Key });
    }

    private static void Add(NpgsqlParameterCollection parameters, IReadOnlyList<KeyVersion> keys)
    {
        if (keys is [var only])
        {
            Add(parameters, only.Key);
            parameters.Add(new NpgsqlParameter<long> { TypedValue = only.Claim });
            parameters.Add(new NpgsqlParameter<long> { TypedValue = only.Version });
            return;
        }

        CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Service);
        CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Key);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Claim);
        CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Version);
    }

    /// <summary>Returns for each place of a group whether a row has its number, which starts at 1.</summary>
    internal static async Task<IReadOnlyList<bool>> ReadPlacesAsync(NpgsqlDataReader rows, int count)
    {
        var isListed = new bool[count];
        while (await rows.ReadAsync().ConfigureAwait(false))
        {
            if (!rows.IsDBNull(0))
            {
                isListed[rows.GetInt64(0) - 1] = true;
            }
        }

        return isListed;
    }

    /// <summary>Reads the columns from <c>version</c> to <c>wake</c>.</summary>
    internal static StoredState ReadState(NpgsqlDataReader row, int column) => new(
        row.GetInt64(column),
        row.GetInt32(column + 1),
        row.GetBytesOrNull(column + 2),
        row.GetBytesOrNull(column + 3),
        row.GetTimeOrNull(column + 4));

    private async Task FindCollectionTablesAsync()
    {
        if (!_canUseCollectionTables
            && await _connections.QueryAsync(PostgresCollectionSchema.ReadAccess, [], row => row.GetBoolean(0)).ConfigureAwait(false) is [var canUse])
        {
            (_hasCollectionTables, _canUseCollectionTables) = (true, canUse);
        }
    }

    private Task<StoredRow?> ReadAsync(string sql, DurableKey key, int seconds = 0) => _connections.RunAsync(
        sql,
        parameters => Add(parameters, key),
        async rows => await rows.ReadAsync().ConfigureAwait(false) && !rows.IsDBNull(0)
            ? new StoredRow(rows.GetInt64(0), ReadState(rows, 1))
            : null,
        seconds);

    private static SqlStatement<IReadOnlyList<StoredState>> CreateClaim(IReadOnlyList<KeyClaim> keys) => new(
        PostgresStatements.Claim,
        parameters =>
        {
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Service);
            CommitArrays.Add(parameters, NpgsqlDbType.Text, keys, key => key.Key.Key);
            CommitArrays.Add(parameters, NpgsqlDbType.Bigint, keys, key => key.Claim);
        },
        async rows =>
        {
            var stored = new Dictionary<DurableKey, StoredState>(keys.Count);
            while (await rows.ReadAsync().ConfigureAwait(false))
            {
                stored[new DurableKey(rows.GetString(0), rows.GetString(1))] = ReadState(rows, 2);
            }

            return [.. keys.Select(key => stored[key.Key])];
        });

    private SqlStatement<IReadOnlyList<bool>> CreateCommit(IReadOnlyList<KeyCommit> commits)
    {
        var group = CommitArrays.Of(commits);
        return new(
            GetCommitSql(commits, group), parameters => CommitArrays.Add(parameters, commits, group), rows => ReadPlacesAsync(rows, commits.Count));
    }
}
