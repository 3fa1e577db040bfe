using System.Diagnostics;
using System.Net.Sockets;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>The connections to a PostgreSQL. Each statement is a transaction of its own.</summary>
internal sealed class PostgresConnections : IAsyncDisposable
{
    /// <summary>Longer than a cancellation takes while the server is silent.</summary>
    private const int CancellationSeconds = 15;

    private const int MaxStatementSeconds = 86_400;

    private readonly PostgresSource _source;
    private readonly PostgresSessions _sessions;
    private readonly PostgresSource _reserve;
    private readonly ReservedConnection _reserved;
    private readonly OverdueStatements _overdue;
    private long _lost;
    private long _answers;
    private int _pendingStatements;
    private volatile bool _mayReadCatalogs = true;
    private bool _isReservedReplaced; // since the last successful check
    private bool _isCut; // a connection was lost or could not be made, and none has answered since

    /// <param name="connectionString">Npgsql's: <c>Host=…;Database=…;Username=…;Passfile=…</c></param>
    /// <param name="access">What the application supplies; null for nothing.</param>
    /// <exception cref="StoreRefusedException">It is no connection string.</exception>
    public PostgresConnections(string connectionString, PostgresAccess? access = null)
    {
        access = (access ?? PostgresAccess.None).SharePasswords();
        IsForTest = access.IsForTest;
        try
        {
            var given = access.GetConnectionString(connectionString);
            var (settings, target) = PostgresConnectionString.Complete(given, Gssapi.KeepsDefault);
            Role = settings.Username;
            PoolSize = access.GetPoolSize(settings);
            var idleLifetime = TimeSpan.FromSeconds(settings.ConnectionIdleLifetime);
            settings.ConnectionIdleLifetime = settings.ConnectionPruningInterval; // what comes back to Npgsql's pool was idle for that long
            var seconds = Math.Min(settings.CommandTimeout, MaxStatementSeconds);

            // Npgsql applies this timeout to each preparation, so it must not pass before Mesh's own cancellation has ended.
            settings.CommandTimeout = seconds == 0 ? 0 : seconds + CancellationSeconds;
            _source = new PostgresSource(settings, target, access);
            (settings.MinPoolSize, settings.MaxPoolSize) = (0, 2); // requests may have taken one
            _reserve = new PostgresSource(settings, target, access);
            _reserved = new ReservedConnection(_reserve.ConnectAsync, OnReservedLost);
            var limit = TimeSpan.FromSeconds(seconds);
            _overdue = new OverdueStatements(limit, () => MayWaitForStandbyAsync(limit / 2)); // the server has it a moment later
            _sessions = new PostgresSessions(ConnectForRequestsAsync, OnCut, _overdue, PoolSize, idleLifetime)
            {
                CloseReturned = _source.CloseIdle,
            };
            Limit = new PostgresConnectionLimit(_sessions, PoolSize, PostgresConnectionString.SetsPoolSize(given));
        }
        catch (ArgumentException fault) // not passed on: it may repeat what was given, and with it a password
        {
            var expected = PostgresUrl.IsUrl(connectionString)
                ? "PostgreSQL URL"
                : "Npgsql connection string, such as Host=db;Database=mesh;Username=mesh;Passfile=FILE";
            throw new StoreRefusedException($"The store's connection string is not a valid {expected}: {fault.Message}");
        }
    }

    /// <summary>The maximum number of connections for requests.</summary>
    public int PoolSize { get; }

    /// <summary>The role that the connection string names; null if it names none.</summary>
    public string? Role { get; }

    /// <summary>Limits how much of the pool is used.</summary>
    public PostgresConnectionLimit Limit { get; }

    /// <inheritdoc cref="PostgresAccess.IsForTest"/>
    public bool IsForTest { get; }

    /// <summary>How often the server answered again after a connection was lost, or could not be made.</summary>
    public long Lost => Volatile.Read(ref _lost);

    /// <summary>Whether a statement is running, or waits for a connection. Urgent statements and long operations do not count.</summary>
    public bool IsBusy => Volatile.Read(ref _pendingStatements) > 0;

    /// <inheritdoc cref="PostgresSource.Database"/>
    public DatabaseId? Database
    {
        set => _source.Database = _reserve.Database = value;
    }

    /// <inheritdoc cref="PostgresSource.IsPooled"/>
    public bool IsPooled => _source.IsPooled;

    /// <summary>How long a statement may wait for a lock that delays all commits.</summary>
    public TableLockTimeout TableLockTimeout { get; } = new();

    /// <summary>
    /// The time limit of a read that can wait for a standby. It is short, because other reads wait for the connection. It grows with the
    /// duration of the last successful check, so that a slow database can still answer.
    /// </summary>
    public int ReadTimeoutSeconds { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = 1;

    /// <summary>Runs a statement, and returns what is read from its rows.</summary>
    /// <inheritdoc cref="PostgresSession.RunAsync{T}"/>
    /// <exception cref="DatabaseException">It failed.</exception>
    public Task<T> RunAsync<T>(
        string sql, Action<NpgsqlParameterCollection> parameters, Func<NpgsqlDataReader, Task<T>> read, int seconds = 0) => UseSessionAsync(
        session => IsPooled ? session.RunPooledAsync(sql, parameters, read, seconds) : session.RunAsync(sql, parameters, read, seconds));

    /// <summary>Runs a statement, and returns what is read from its rows.</summary>
    /// <exception cref="DatabaseException">The statement failed.</exception>
    public Task<T> RunAsync<T>(SqlStatement<T> statement) => RunAsync(statement.Sql, statement.AddParameters, statement.ReadAsync);

    /// <summary>Runs a statement that shows that the node is alive, and so must not wait behind other work.</summary>
    /// <exception cref="DatabaseException">The statement failed.</exception>
    public Task<T> RunUrgentAsync<T>(
        string sql, Action<NpgsqlParameterCollection> parameters, Func<NpgsqlDataReader, Task<T>> read, int seconds = 0) => UseSessionAsync(
        session => IsPooled ? session.RunPooledAsync(sql, parameters, read, seconds) : session.RunAsync(sql, parameters, read, seconds),
        SessionUse.Urgent);

    /// <inheritdoc cref="PostgresSession.RunPipelineAsync"/>
    public Task<(TFirst, TSecond)> RunPipelineAsync<TFirst, TSecond>(SqlStatement<TFirst> first, SqlStatement<TSecond> second) =>
        UseSessionAsync(session => session.RunPipelineAsync(first, second, IsPooled));

    /// <summary>Returns the connection limit of a role, and whether Mesh's connections lead through a pooler.</summary>
    /// <param name="role">The role; null for that of Mesh's connections.</param>
    /// <exception cref="DatabaseException">The statement failed.</exception>
    public async Task<PostgresServerLimit> ReadLimitAsync(string? role = null)
    {
        if (_mayReadCatalogs)
        {
            try
            {
                return await UseSessionAsync(session => PostgresServerLimit.ReadAsync(session, role, readsCatalogs: true)).ConfigureAwait(false);
            }
            catch (DatabaseException failure) when (failure.InnerException is PostgresException { SqlState: PostgresErrorCodes.InsufficientPrivilege })
            {
                _mayReadCatalogs = false; // a shared server may hide its roles and databases
            }
        }

        return await UseSessionAsync(session => PostgresServerLimit.ReadAsync(session, role, readsCatalogs: false)).ConfigureAwait(false);
    }

    /// <summary>Runs a batch on a connection of the application, with the same rules for overdue statements and standbys.</summary>
    /// <exception cref="DatabaseException">The server stopped waiting for a standby.</exception>
    public async Task RunOnAsync(NpgsqlConnection connection, NpgsqlBatch batch)
    {
        await using var session = new PostgresSession(connection, used =>
        {
            _overdue.Remove(used);
            used.Detach();
            return ValueTask.CompletedTask;
        });
        _overdue.Add(session);
        await session.RunAsync(batch).ConfigureAwait(false);
    }

    /// <summary>
    /// Returns a session for a long operation. Requests don't wait for it: if it was the only session, they take the reserved connection.
    /// </summary>
    /// <exception cref="DatabaseException">There is none.</exception>
    public async Task<PostgresSession> OpenAsync(CancellationToken cancellation)
    {
        var session = await _sessions.TakeAsync(SessionUse.LongOperation, cancellation).ConfigureAwait(false);
        _overdue.Remove(session);
        return session;
    }

    /// <inheritdoc cref="PostgresSource.ConnectAsync(CancellationToken)"/>
    public Task<NpgsqlConnection> ConnectAsync(CancellationToken cancellation) => _source.ConnectAsync(cancellation);

    /// <summary>Opens the connection for <see cref="PingAsync"/>, before others can take its slot.</summary>
    /// <exception cref="DatabaseException">There is none.</exception>
    public Task ReserveAsync(CancellationToken cancellation) => AskAsync(_ => Task.FromResult(true), cancellation);

    /// <summary>
    /// Completes if the server accepts a write. If it allows this store no further connection, the check uses one of those for requests.
    /// </summary>
    /// <exception cref="DatabaseException">It does not, or not in time.</exception>
    public async Task PingAsync(CancellationToken giveUp)
    {
        var answers = Volatile.Read(ref _answers);
        try
        {
            await AskAsync(connection => CheckAsync(connection, giveUp), giveUp).ConfigureAwait(false);
            if (Interlocked.Exchange(ref _isReservedReplaced, false))
            {
                // The check may have reached a new primary, while the connections of requests still lead to the former one.
                await _sessions.ClearAsync().ConfigureAwait(false);
                _source.Clear();
            }

            OnAnswered();
        }
        catch (DatabaseException fault) when (PostgresFaults.IsFull(fault))
        {
            try
            {
                await RunUrgentAsync(PostgresStatements.Check, AddId, _ => Task.FromResult(true), seconds: 5).ConfigureAwait(false);
            }
            catch (DatabaseException busy) when (PostgresFaults.IsFull(busy) && Volatile.Read(ref _answers) != answers)
            {
                // All connections are busy, and make progress.
            }
        }
    }

    /// <summary>Closes all connections of requests: they lead to a database that another one has replaced.</summary>
    public async Task ClearAsync()
    {
        OnCut();
        await _sessions.ClearAsync().ConfigureAwait(false);
        _source.Clear();
        _reserve.Clear(); // they may have taken one of these
    }

    /// <summary>Runs an action while all statements and health checks wait, so that the action cannot deadlock with them.</summary>
    public Task RunExclusivelyAsync(Func<Task> action, CancellationToken cancellationToken) =>
        _sessions.RunExclusivelyAsync(() => _reserved.RunExclusivelyAsync(action, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _overdue.DisposeAsync().ConfigureAwait(false);
        await _sessions.ClearAsync().ConfigureAwait(false);
        await _reserved.DisposeAsync().ConfigureAwait(false);
        await _reserve.DisposeAsync().ConfigureAwait(false);
        await _source.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<T> UseSessionAsync<T>(Func<PostgresSession, Task<T>> run, SessionUse use = SessionUse.Statement)
    {
        using var untraced = _source.SuppressBackgroundSpans();
        using var pending = use == SessionUse.Urgent ? default : new PendingStatement(this);
        await using var session = await _sessions.TakeAsync(use, default).ConfigureAwait(false);
        try
        {
            var result = await run(session).ConfigureAwait(false);
            Interlocked.Increment(ref _answers);
            OnAnswered();
            return result;
        }
        catch (Exception failure) when (failure is NpgsqlException or TimeoutException or IOException or OperationCanceledException
            || (failure is InvalidOperationException && !session.IsOpen)) // Npgsql's keepalive closed it after it was taken
        {
            var fault = session.IsOpen && failure is not PostgresException
                ? PostgresFaults.Cancelled(failure)
                : PostgresFaults.Explain(failure, session.IsOpen);
            if (fault.Fault == DatabaseFault.InDoubt)
            {
                OnCut();
                await _sessions.ClearAsync().ConfigureAwait(false);
                _source.CloseIdle(); // Npgsql would test them with its own timeout, whose cancellation blocks a pool thread
                throw fault;
            }

            Interlocked.Increment(ref _answers);
            if (failure is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
            {
                await ClearAsync().ConfigureAwait(false); // it is a replica by now: look for the primary
            }

            throw fault;
        }
    }

    private void OnCut() => Volatile.Write(ref _isCut, true);

    private void OnReservedLost()
    {
        Volatile.Write(ref _isReservedReplaced, true);
        OnCut();
    }

    private void OnAnswered()
    {
        if (Volatile.Read(ref _isCut) && Interlocked.Exchange(ref _isCut, false))
        {
            Interlocked.Increment(ref _lost); // not earlier: no key could be checked meanwhile
        }
    }

    private async Task<bool> CheckAsync(NpgsqlConnection connection, CancellationToken giveUp)
    {
        // Both statements share a round trip, because reads wait for the check of a slow database.
        await using var batch = new NpgsqlBatch(connection) { Timeout = 0 };
        batch.BatchCommands.Add(new(PostgresStatements.Check));
        batch.BatchCommands.Add(new(PostgresStatements.CheckedId));
        AddId(batch.BatchCommands[0].Parameters);
        Guid? databaseId = null;
        var startedAt = Stopwatch.GetTimestamp();
        var hasWaitedForStandby = false;
        connection.Notice += OnNotice;
        try
        {
            await using var reader = await batch.ExecuteReaderAsync(CancellationToken.None).CancelWithAsync(batch.Cancel, giveUp)
                .ConfigureAwait(false);
            while (await reader.ReadAsync(CancellationToken.None).ConfigureAwait(false))
            {
                databaseId = reader.GetValue(0) as Guid?;
            }

            await reader.NextResultAsync(CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            connection.Notice -= OnNotice;
        }

        var duration = Stopwatch.GetElapsedTime(startedAt);
        TableLockTimeout.RecordCommit(duration);
        if (giveUp.IsCancellationRequested)
        {
            // A cancellation only ends the wait for a standby, and the statement succeeds. So does a statement that was merely slow.
            throw hasWaitedForStandby ? PostgresFaults.NoStandby() : PostgresFaults.CheckTimedOut();
        }

        try
        {
            _reserve.Identify(databaseId);
            ReadTimeoutSeconds = 1 + (int)(2 * duration.TotalSeconds);
            return true;
        }
        catch (NpgsqlException)
        {
            await ClearAsync().ConfigureAwait(false); // its tables were replaced under connections that are open
            throw;
        }

        void OnNotice(object sender, NpgsqlNoticeEventArgs notice) => hasWaitedForStandby |= PostgresFaults.EndsWaitForStandby(notice.Notice);
    }

    private static void AddId(NpgsqlParameterCollection parameters) =>
        parameters.Add(new NpgsqlParameter<Guid> { TypedValue = Guid.NewGuid() });

    /// <summary>Asks something on the reserved connection.</summary>
    private async Task<T> AskAsync<T>(Func<NpgsqlConnection, Task<T>> ask, CancellationToken giveUp)
    {
        using var untraced = _source.SuppressBackgroundSpans();
        try
        {
            return await _reserved.AskAsync(ask, giveUp).ConfigureAwait(false);
        }
        catch (PostgresException error) when (error.InvariantSeverity == "ERROR")
        {
            throw PostgresFaults.Explain(error, isConnectionOpen: true); // no caller depends on the outcome of a check
        }
        catch (Exception failure)
            when (failure is NpgsqlException or TimeoutException or SocketException or IOException or OperationCanceledException)
        {
            throw PostgresFaults.ExplainConnecting(failure);
        }
    }

    private async Task<bool> MayWaitForStandbyAsync(TimeSpan time)
    {
        try
        {
            return await AskAsync(
                async connection =>
                {
                    // The timeout starts only now: the check before may have waited for the standby, too.
                    await using var command = new NpgsqlCommand(PostgresStatements.WaitsForStandby(time), connection) { CommandTimeout = 0 };
                    return await command.ExecuteScalarAsync().CancelAfterAsync(_reserve.Limit, command.Cancel).ConfigureAwait(false) is true;
                },
                default).ConfigureAwait(false);
        }
        catch (DatabaseException failure)
        {
            return failure.InnerException is PostgresException; // the server is reachable, but returned an error
        }
    }

    private async Task<NpgsqlConnection> ConnectForRequestsAsync(CancellationToken cancellation)
    {
        try
        {
            return await ConnectAsync(cancellation).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is NpgsqlException or TimeoutException or SocketException
            || (failure is OperationCanceledException && !cancellation.IsCancellationRequested)) // a timeout inside Npgsql
        {
            var fault = PostgresFaults.ExplainConnecting(failure);
            if (!PostgresFaults.IsFull(fault)) // otherwise the server is well
            {
                OnCut();
            }
            else if (_overdue.IsEmpty && await _reserved.TakeAsync().ConfigureAwait(false) is { } reserved)
            {
                return reserved; // other clients hold all remaining slots, and would take this one, too, if it were closed
            }

            throw fault;
        }
    }

    /// <summary>Counts a statement for <see cref="IsBusy"/>, until it is disposed of. The default value counts nothing.</summary>
    private readonly struct PendingStatement : IDisposable
    {
        private readonly PostgresConnections? _connections;

        public PendingStatement(PostgresConnections connections)
        {
            _connections = connections;
            Interlocked.Increment(ref connections._pendingStatements);
        }

        public void Dispose()
        {
            if (_connections is not null)
            {
                Interlocked.Decrement(ref _connections._pendingStatements);
            }
        }
    }
}
