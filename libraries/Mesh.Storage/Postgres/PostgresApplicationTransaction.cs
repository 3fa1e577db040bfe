using System.Data;
using System.Data.Common;
using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>A transaction on a connection of the application, which ends with a key's commit. See decision 40.</summary>
internal sealed class PostgresApplicationTransaction : IApplicationTransaction
{
    private readonly Lock _lock = new(); // orders an abort and the disposal
    private readonly NpgsqlConnection _connection;
    private readonly NpgsqlTransaction _transaction;
    private readonly ApplicationTransactionOptions _options;
    private readonly PostgresDatabase _database;
    private readonly PostgresConnections _connections;
    private volatile ApplicationTransactionState _connectionState; // Open until the connection closes for the first time
    private Task _commit = Task.CompletedTask; // or the abort
    private bool _isDisposed;
    private int _hasReportedEnd;

    public PostgresApplicationTransaction(
        NpgsqlConnection connection, NpgsqlTransaction transaction, ApplicationTransactionOptions options, PostgresDatabase database,
        PostgresConnections connections)
    {
        (_connection, _transaction, _options, _database, _connections) = (connection, transaction, options, database, connections);
        connection.StateChange += OnStateChange;
    }

    /// <summary>The search path that finds Mesh's tables.</summary>
    public required string SearchPath { get; init; }

    /// <summary>The commit statements that are prepared on the connection; null to run the last batch unprepared.</summary>
    public required HashSet<string>? Prepared { get; init; }

    /// <summary>Called when the application's connections cannot prepare statements, or do not keep them.</summary>
    public required Action StopPreparing { get; init; }

    /// <summary>Called when the commit has failed because the connection cannot write.</summary>
    public required Action ReportOutage { get; init; }

    public required Action OnCommitted { get; init; }

    public required Action OnDisposed { get; init; }

    /// <inheritdoc/>
    public DbTransaction Transaction => _transaction;

    /// <inheritdoc/>
    public required bool BeganReadOnly { get; init; }

    /// <inheritdoc/>
    public ApplicationTransactionState State => _connectionState == ApplicationTransactionState.Open && IsCompleted()
        ? ApplicationTransactionState.EndedByApplication
        : _connectionState;

    /// <inheritdoc/>
    public IEntryReader Entries => new ApplicationEntryReader(_connection, SearchPath);

    /// <inheritdoc/>
    public async Task<CommitResult> CommitAsync(KeyCommit commit, CancellationToken cancellationToken)
    {
        if (_connectionState == ApplicationTransactionState.ConnectionLost || cancellationToken.IsCancellationRequested)
        {
            return RolledBack(commit, cancellationToken.IsCancellationRequested ? "the deadline has passed" : "the connection was lost");
        }

        var sending = SendAsync(commit);
        _commit = sending;
        try
        {
            return await sending.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancelling the batch would end its wait for a standby, and make a commit visible that a failover can lose.
            return InDoubt(commit, "the store has not answered yet");
        }
    }

    /// <inheritdoc/>
    public Task AbortAsync()
    {
        lock (_lock)
        {
            return _isDisposed ? Task.CompletedTask : _commit = EndSessionAsync();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return;
            }

            _isDisposed = true;
        }

        try
        {
            await _commit.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Npgsql reuses transaction objects, so after the connection has closed, this one may belong to another request.
            if (_connectionState == ApplicationTransactionState.Open)
            {
                await _transaction.DisposeAsync().ConfigureAwait(false);
                if (BeganReadOnly)
                {
                    await DiscardConnectionAsync().ConfigureAwait(false);
                }
            }
        }
        finally
        {
            _connection.StateChange -= OnStateChange;
            ReportEnd();
        }
    }

    private static string Describe(KeyCommit commit, string reason) =>
        $"Failed to store {commit.Before.Key} and its table changes: {reason}.";

    private static CommitResult RolledBack(KeyCommit commit, string reason) =>
        new(CommitOutcome.Unavailable, $"{Describe(commit, reason)} Nothing was stored.") { HasLostTransaction = true };

    private static CommitResult InDoubt(KeyCommit commit, string reason) =>
        new(CommitOutcome.InDoubt, Describe(commit, reason)) { HasLostTransaction = true };

    private static CommitResult Failed(KeyCommit commit, string reason, Exception cause)
    {
        var detail = Describe(commit, reason);
        return new(CommitOutcome.Refused, detail) { MethodFailure = new InvalidOperationException(detail, cause) };
    }

    /// <summary>
    /// Decides what an exception of the last batch means. Only an error from a server that is still connected proves a rollback.
    /// </summary>
    private static CommitResult Classify(KeyCommit commit, Exception exception, bool isConnectionOpen)
    {
        if (exception is NpgsqlOperationInProgressException)
        {
            return Failed(
                commit, "the method has returned while a command was running. Await each command, and dispose of each reader", exception);
        }

        // An error inside a function, such as a deferred trigger, also proves a rollback if Npgsql has closed the connection after it.
        if (!isConnectionOpen && exception is PostgresException { Where: not null } raised && ApplicationErrors.IsCausedByStatement(raised))
        {
            return Failed(commit, Explain(raised), raised);
        }

        var failure = exception as DatabaseException ?? PostgresFaults.Explain(exception, isConnectionOpen);
        if (failure.Fault == DatabaseFault.InDoubt || exception is not PostgresException error)
        {
            return InDoubt(commit, failure.Message);
        }

        if (ApplicationStatements.IsFromGuard(error))
        {
            return new(CommitOutcome.ClaimLost);
        }

        if (failure.Fault == DatabaseFault.Delayed || error.IsTransient)
        {
            return RolledBack(commit, failure.Message);
        }

        return Failed(commit, Explain(error), error);
    }

    private static string Explain(PostgresException error) => error.SqlState switch
    {
        PostgresErrorCodes.InFailedSqlTransaction =>
            "a statement has failed, and the method has continued. Let the method throw, or roll back to a savepoint",
        PostgresErrorCodes.InvalidCursorName or PostgresErrorCodes.NoActiveSqlTransaction =>
            "the method has ended the transaction. Do not commit it or roll it back",
        PostgresErrorCodes.InsufficientPrivilege => $"{error.MessageText}. {PostgresApplicationTables.PrivilegeAdvice.TrimEnd('.')}",
        _ => $"PostgreSQL returned an error: {error.MessageText} ({error.SqlState})",
    };

    /// <summary>After <c>UnprepareAll</c>, Npgsql prepares again with the application's search path, and finds no table.</summary>
    private static bool IsStatementLost(PostgresException error) => error is
    {
        Where: null,
        SqlState: PostgresErrorCodes.InvalidSqlStatementName or PostgresErrorCodes.DuplicatePreparedStatement
            or PostgresErrorCodes.UndefinedTable,
    };

    private void ReportEnd()
    {
        if (Interlocked.Exchange(ref _hasReportedEnd, 1) == 0)
        {
            OnDisposed();
        }
    }

    /// <summary>
    /// Ends the session instead of rolling back, because the method's next statement would then be committed by itself. If the server has
    /// already ended the session, the statement makes Npgsql notice that, and free the connection's place in the pool.
    /// </summary>
    private async Task EndSessionAsync()
    {
        try
        {
            try
            {
                if (_connectionState == ApplicationTransactionState.Open)
                {
                    await BreakConnectionAsync().ConfigureAwait(false);
                }
            }
            catch (PostgresException) when (_connectionState == ApplicationTransactionState.Open) // an earlier statement has failed
            {
                await _connection.CloseAsync().ConfigureAwait(false);
            }
        }
        catch (Exception) // success is an exception too, and the application configures this connection, so it may throw anything
        {
            // A connection that is in use stays with its method.
        }

        ReportEnd();
    }

    /// <summary>Makes Npgsql close the physical connection, which it does when an ordinary command starts a <c>COPY</c>.</summary>
    /// <remarks>
    /// After <c>pg_terminate_backend</c>, Npgsql would empty the pool, and avoid the host. Closing the connection would return it to the
    /// pool while the method may be starting a statement. A command excludes the method's statements.
    /// </remarks>
    private async Task BreakConnectionAsync()
    {
        await using var command = new NpgsqlCommand("copy (select 1) to stdout", _connection);
        command.CommandTimeout = 5;
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    private async Task TerminateBackendAsync()
    {
        await using var command = new NpgsqlCommand("select pg_terminate_backend(pg_backend_pid())", _connection);
        command.CommandTimeout = 5;
        await command.ExecuteNonQueryAsync().ConfigureAwait(false);
    }

    /// <summary>Ends the session of a read-only connection, so that the next attempt connects again, and finds a new primary.</summary>
    /// <remarks>
    /// <c>ClearPool</c> has no effect on a data source, but Npgsql empties any pool when the server ends one of its sessions. With several
    /// hosts, Npgsql would also avoid this host for the application's reads. It finds the primary among those hosts by itself.
    /// </remarks>
    private async Task DiscardConnectionAsync()
    {
        var settings = new NpgsqlConnectionStringBuilder(_connection.ConnectionString);
        if (!settings.Pooling || settings.Host?.Contains(',', StringComparison.Ordinal) == true)
        {
            return;
        }

        try
        {
            await TerminateBackendAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is NpgsqlException or InvalidOperationException)
        {
            // Success is an error too (57P01). After any other error, the next attempt tries again.
        }
    }

    private async Task<CommitResult> SendAsync(KeyCommit commit)
    {
        commit.MayBeSeen = true;
        CommitResult result;
        try
        {
            await using var batch = CreateLastBatch(commit);
            await PrepareAsync(batch).ConfigureAwait(false);
            await _connections.RunOnAsync(_connection, batch).ConfigureAwait(false);
            result = new(CommitOutcome.Committed);
            OnCommitted();
        }
        catch (PostgresException error) when (Prepared is not null && IsStatementLost(error))
        {
            StopPreparing();
            result = RolledBack(commit, $"the connection has lost Mesh's prepared statements ({error.MessageText})");
        }
        catch (PostgresException error) when (BeganReadOnly && error.SqlState == PostgresErrorCodes.ReadOnlySqlTransaction)
        {
            ReportOutage();
            result = RolledBack(commit, Explain(error));
        }
        catch (Exception exception) // the application configures this connection, so it may throw anything
        {
            result = Classify(commit, exception, _connectionState == ApplicationTransactionState.Open);
        }

        if (result.Outcome == CommitOutcome.InDoubt && !_options.SendsOnce
            && await _database.CommitAsync([commit]).ConfigureAwait(false) is [true])
        {
            result = new(CommitOutcome.Committed);
        }

        commit.MayBeSeen = result.Outcome is CommitOutcome.Committed or CommitOutcome.InDoubt;
        return result;
    }

    /// <summary>Prepares the last batch. That takes round trips only once for each connection and kind of commit.</summary>
    private async ValueTask PrepareAsync(NpgsqlBatch batch)
    {
        if (Prepared is null)
        {
            return;
        }

        var statement = batch.BatchCommands[^2].CommandText;
        if (Prepared.Contains(statement))
        {
            await batch.PrepareAsync().ConfigureAwait(false);
            return;
        }

        // The rollback restores the application's search path, which its deferred triggers need.
        var settings = ApplicationStatements.Create(ApplicationStatements.ApplySettingsToPrepare, SearchPath);
        await RunAsync(new("savepoint mesh_prepare"), settings).ConfigureAwait(false);
        await batch.PrepareAsync().ConfigureAwait(false);
        Prepared.Add(statement);
        await RunAsync(new("rollback to savepoint mesh_prepare"), new("release savepoint mesh_prepare")).ConfigureAwait(false);
    }

    private async Task RunAsync(NpgsqlBatchCommand first, NpgsqlBatchCommand second)
    {
        await using var batch = new NpgsqlBatch(_connection) { BatchCommands = { first, second } };
        await _connections.RunOnAsync(_connection, batch).ConfigureAwait(false);
    }

    /// <summary>Mesh's rows are locked only while the server runs this one message, so a frozen node cannot delay a takeover.</summary>
    private NpgsqlBatch CreateLastBatch(KeyCommit commit)
    {
        var batch = new NpgsqlBatch(_connection) { Timeout = 0 };
        var commands = batch.BatchCommands;
        commands.Add(
            ApplicationStatements.Create(ApplicationStatements.LimitStatements, ApplicationStatements.FormatTimeout(_options.TimeLeft)));
        commands.Add(new NpgsqlBatchCommand(ApplicationStatements.AllowCommit));
        commands.Add(new NpgsqlBatchCommand(ApplicationStatements.CheckConstraints));
        commands.Add(ApplicationStatements.Create(ApplicationStatements.ApplySettings, SearchPath));
        commands.Add(_database.CreateCommand(commit, _options.HasGuard ? ApplicationStatements.Guard : "n"));
        commands.Add(new NpgsqlBatchCommand("commit"));
        return batch;
    }

    /// <summary>
    /// Npgsql has no public property for this, but a completed or disposed transaction refuses to report its isolation level.
    /// </summary>
    private bool IsCompleted()
    {
        try
        {
            return _transaction.IsolationLevel != IsolationLevel.ReadCommitted;
        }
        catch (InvalidOperationException)
        {
            return true;
        }
    }

    /// <summary>Dapper and EF Core reopen a closed connection silently. Their next statement would then be committed by itself.</summary>
    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState == ConnectionState.Open)
        {
            throw new InvalidOperationException(
                "Cannot reopen the connection of a key's transaction, because the transaction has ended. Let the method throw instead of "
                + "retrying the statement. After a lost connection, Mesh runs the whole method again.");
        }

        if (_connectionState == ApplicationTransactionState.Open)
        {
            _connectionState = _connection.FullState == ConnectionState.Broken
                ? ApplicationTransactionState.ConnectionLost
                : ApplicationTransactionState.EndedByApplication;
        }
    }
}
