using System.Data;
using System.Data.Common;
using System.Transactions;
using Mesh.Contracts;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Keys;

/// <summary>
/// What one call writes to the application's tables. The first write begins a transaction, and the key's commit ends it (decision 40).
/// </summary>
/// <remarks>The connection belongs to the call's scope, so this part keeps the scope until the transaction has ended.</remarks>
internal sealed class TablePart : WorkPart, ICommitParticipant, IMeshTransaction, IAmbientPart, ISendGuard
{
    private readonly Lock _lock = new();
    private readonly UnitOfWork _work;
    private readonly CallScope _scope;
    private readonly NodeContext _node;
    private readonly StoreConnection _store;
    private readonly ConnectionBudget _budget;
    private readonly ConnectionLease? _lease; // null unless the call is background work
    private readonly SharedConnections _sharedConnections;
    private readonly MeshCallKind _kind;
    private readonly RequestContext? _context = AmbientContext.Current;
    private readonly List<OutgoingMessage> _inserted = []; // the connection allows one insert at a time
    private ITableSession? _session;
    private volatile Task<DbTransaction>? _beginning;
    private volatile IApplicationTransaction? _transaction;
    private volatile BorrowedConnection? _borrowed;
    private Exception? _failure; // fails the call even if the method catches it
    private volatile bool _hasEnded;
    private bool _isEnlisted;

    private TablePart(UnitOfWork work, MeshCallKind kind)
    {
        (_work, _kind, _scope) = (work, kind, work.Scope!);
        _node = Services.GetRequiredService<NodeContext>();
        _store = Services.GetRequiredService<StoreConnection>();
        _budget = Services.GetRequiredService<ConnectionBudget>();
        _lease = CountsAttempts ? ConnectionLease.Current : null;
        _lease?.OnMethodStarted(work.TimeLeft);
        _sharedConnections = Services.GetRequiredService<SharedConnections>();
        _scope.IsKept = kind != MeshCallKind.Stream; // a stream has its scope until it ends
        RunningCall.Own?.Part = this;
    }

    /// <summary>The services of the call's scope.</summary>
    public IServiceProvider Services => _scope.Services;

    /// <summary>
    /// Whether the call may write tables. A hook may not, because an activation hook shares its commit with a method, and a commit has only
    /// one transaction.
    /// </summary>
    public bool CanWrite => !_work.Access.IsReadOnly && _kind != MeshCallKind.Hook;

    public DurableKey Key => new(_work.Contract.Name, _work.Key);

    /// <inheritdoc/>
    public IReadOnlyList<OutgoingMessage> Messages => _inserted;

    private bool CountsAttempts => _kind is MeshCallKind.Message or MeshCallKind.Event or MeshCallKind.Reminder;

    /// <summary>Returns the part of the running method if a transaction belongs to it; otherwise null.</summary>
    public static TablePart? FindOwner(DbTransaction? transaction) =>
        RunningCall.Own?.Part is TablePart { _hasEnded: false, _transaction: { } own } part && own.Transaction == transaction ? part : null;

    /// <summary>Returns the call's part, and creates it on first use. Requires <see cref="ServiceNeeds.Tables"/>.</summary>
    public static TablePart Get(in MethodContext call)
    {
        var kind = call.Kind;
        return call.Work.GetPart(work => new TablePart(work, kind));
    }

    /// <summary>Tells the node's budget of connections about a pool that the call can use.</summary>
    /// <param name="source">The type of the context or data source.</param>
    /// <param name="getConnectionString">Called once for each type.</param>
    public void AddPool(Type source, Func<string?> getConnectionString) =>
        _budget.AddPool(source, () => new NpgsqlConnectionStringBuilder(getConnectionString()).MaxPoolSize);

    /// <summary>Takes the connection from a <c>DbContext</c> instead of the container's data source.</summary>
    public void UseSession(ITableSession session)
    {
        lock (_lock)
        {
            _session = _beginning is null
                ? session
                : throw Refuse(
                    "Cannot resolve IMeshDb after IMeshTransaction has begun its transaction. Take both in the service's constructor.");
        }
    }

    /// <inheritdoc/>
    public ValueTask<DbTransaction> GetAsync(CancellationToken cancellationToken = default) => GetAsync(null, cancellationToken);

    /// <summary>Returns the method's transaction, and begins it on the first call.</summary>
    /// <param name="firstCommand">See <see cref="ApplicationTransactionOptions.FirstCommand"/>.</param>
    /// <param name="cancellationToken">Cancels the wait for a connection.</param>
    public async ValueTask<DbTransaction> GetAsync(DbCommand? firstCommand, CancellationToken cancellationToken)
    {
        Task<DbTransaction> beginning;
        lock (_lock)
        {
            ThrowIfCannotWrite();
            beginning = _beginning ??= BeginAsync(firstCommand, cancellationToken);
        }

        return await beginning.ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void OnSending(DurableKey to, StoredCall call)
    {
        if (!_hasEnded)
        {
            _session?.OnSending(to, call);
        }
    }

    /// <summary>Called when the method sends a message through an outbox, which may insert the message later.</summary>
    public void OnSent(OutgoingMessage message, StoredCall call)
    {
        OnSending(message.To, call);
        if (ScopedSends.FindTransaction() is not null)
        {
            MessagePart.Get(_work).Messages.WatchScope();
        }

        if (call.Links is { IsOwn: true })
        {
            _work.FindPart<MessagePart>()?.OnSentThroughOutbox(message.Id!.Value);
        }
    }

    /// <summary>Records messages that an outbox has inserted in the transaction.</summary>
    public void OnInserted(IEnumerable<OutgoingMessage> messages) => _inserted.AddRange(messages);

    /// <summary>Creates a savepoint of the call. The service's <c>on-rollback</c> decides whether the savepoint covers the key's state.</summary>
    public Undo MarkCall() => _work.Mark(keepsState: Services.GetRequiredService<KeySettings>().KeepStateServices.Contains(_work.Contract.Name));

    /// <inheritdoc/>
    public override Undo MarkSends()
    {
        var count = _inserted.Count;
        return () => _inserted.RemoveRange(count, _inserted.Count - count);
    }

    /// <summary>Returns the exception for a misuse. The call then stores nothing, even if the method catches the exception.</summary>
    public Exception Refuse(string message, Exception? cause = null) => Fail(new InvalidOperationException(message, cause));

    /// <summary>Records an error of the call's connection, so that the method cannot turn a deadlock into a stored refusal.</summary>
    public void OnDatabaseError(Exception exception)
    {
        if (!_hasEnded && CountsAttempts && ApplicationErrors.IsConnectionUnusable(exception, _transaction is { BeganReadOnly: true }))
        {
            OnOutage(exception);
        }
        else if (!_hasEnded && ApplicationErrors.IsTransient(exception))
        {
            RollBack(exception);
        }
        else if (!_hasEnded && _transaction?.State == ApplicationTransactionState.ConnectionLost)
        {
            OnConnectionLost(exception);
        }

        CheckForCollision(exception);
    }

    /// <summary>Fails the call, because its transaction may still have changes that the method has tried to roll back.</summary>
    public void OnRollbackFailed(Exception exception)
    {
        // If the transaction has ended, the method's own exception tells why.
        if (_transaction?.State == ApplicationTransactionState.Open)
        {
            Fail(exception);
        }
    }

    /// <summary>
    /// Records that the call's connection could not be opened. That uses no attempt of a message or a reminder. A caller who waits gets
    /// the error at once, unless the error is transient.
    /// </summary>
    public void OnOpenFailed(Exception exception)
    {
        if (!_hasEnded && IsOutageWhileOpening(exception))
        {
            OnOutage(exception);
        }
    }

    /// <inheritdoc/>
    public void OnCalling(string service)
    {
        if (_beginning is not null && !_hasEnded)
        {
            throw Refuse(
                $"Cannot call '{service}' after the method has begun its transaction. The called method could wait for this transaction's "
                + "locks, and PostgreSQL cannot detect that deadlock. Make the call before BeginTransaction and the first write, or send "
                + "a message with IMessages.");
        }
    }

    /// <inheritdoc/>
    public Task AbandonAsync()
    {
        lock (_lock)
        {
            _hasEnded = true;
        }

        return _transaction?.AbortAsync() ?? Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override Exception? FindCause(Exception exception)
    {
        // Only these errors are recognized here, because the exception may come from another connection.
        foreach (var cause in _transaction is null ? [] : exception.GetChain())
        {
            if (cause is DbException { SqlState: PostgresErrorCodes.DeadlockDetected or PostgresErrorCodes.SerializationFailure }
                or DbException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
            {
                OnDatabaseError(cause);
            }
        }

        CheckForCollision(exception);
        return FindFailure(exception);
    }

    /// <inheritdoc/>
    public override async ValueTask PrepareAsync(CancellationToken cancellationToken)
    {
        ThrowIfFailed();
        if (_session is not null)
        {
            await _session.SaveAsync(cancellationToken).ConfigureAwait(false);
        }

        lock (_lock)
        {
            _hasEnded = true;
        }

        // As in any other call without a transaction, a dependency that fails in its disposal fails the call.
        await (_beginning ?? _scope.DisposeAsync().AsTask()).ConfigureAwait(false);
        await ReturnBorrowedAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override void Validate()
    {
        ThrowIfFailed();
        if (_work.Access.IsReadOnly && _session is { HasChanges: true })
        {
            ThrowIfCannotWrite();
        }
    }

    /// <inheritdoc/>
    public override void Apply()
    {
        if (_transaction is not null)
        {
            _work.Target.Enlist(this);
            _isEnlisted = true;
        }
    }

    /// <inheritdoc/>
    public override ValueTask EndAsync(bool wasAccepted)
    {
        lock (_lock)
        {
            _hasEnded = true;
        }

        if (_failure is RolledBackException rolledBack)
        {
            var service = _work.Contract.Name;
            _node.ThrottledLog.Of($"{service} tables {ApplicationErrors.GetKind(rolledBack)}")
                .TableChangesRolledBack(rolledBack.InnerException, service, rolledBack.Message);
        }

        return _isEnlisted || !_scope.IsKept ? default : new(ReleaseAsync(outcome: null));
    }

    /// <inheritdoc/>
    public ValueTask<KeyCommit> JoinAsync(KeyCommit commit, CancellationToken cancellationToken) =>
        new(commit with { Transaction = _transaction });

    /// <inheritdoc/>
    public ValueTask CompleteAsync(CommitOutcome? outcome)
    {
        // A commit that is in doubt may still wait for a standby. The key must not wait for it.
        var release = ReleaseAsync(outcome);
        return outcome == CommitOutcome.InDoubt ? default : new(release);
    }

    private async Task<DbTransaction> BeginAsync(DbCommand? firstCommand, CancellationToken cancellationToken)
    {
        var tables = _store.Store.ApplicationTables ?? throw Refuse("Cannot write tables, because this node's store is not PostgreSQL.");
        var session = _session ??= Services.GetRequiredService<DataSourceSession>();
        var options = new ApplicationTransactionOptions(_work.TimeLeft)
        {
            FirstCommand = firstCommand,
            HasGuard = _node.Safeguards.IsOn(Safeguard.TableGuard),
            SendsOnce = _node.Safeguards.IsOn(Safeguard.TableCommitsSentOnce),
        };
        DbConnection? connection = null;
        try
        {
            if (_lease is not null)
            {
                await _lease.OpenAsync(this, cancellationToken).ConfigureAwait(false);
            }

            connection = await session.OpenAsync(cancellationToken).ConfigureAwait(false);
            var transaction = _transaction = await tables.BeginAsync(connection, options, cancellationToken).ConfigureAwait(false);
            await session.UseAsync(transaction.Transaction, cancellationToken).ConfigureAwait(false);
            if (tables.IsPooled && _sharedConnections.IsAllowed(_work.Contract.Name))
            {
                _borrowed = new(transaction, _store.Store.NewSemaphore(1), exception => RollBack(exception));
                _work.Target.ReadThrough(_borrowed);
            }

            return transaction.Transaction;
        }
        catch (StoreRefusedException refusal)
        {
            throw Refuse($"Cannot write tables in the commit of '{_work.Contract.Name}': {refusal.Message}", refusal.InnerException);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && connection is null && IsOutageWhileOpening(exception))
        {
            throw OnOutage(exception);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested
            && (exception is StoreUnavailableException or DbException { IsTransient: true } || connection?.State == ConnectionState.Closed))
        {
            // Without a transaction, only Mesh's opening statements have run, so the method cannot be the cause.
            throw _transaction is null ? OnOutage(exception) : RollBack(exception);
        }
    }

    private bool IsOutageWhileOpening(Exception exception) =>
        exception is DbException { IsTransient: true } || (CountsAttempts && ApplicationErrors.IsConnectFailure(exception));

    private void ThrowIfCannotWrite()
    {
        if (_hasEnded)
        {
            throw new InvalidOperationException(
                "Cannot write tables after their request has ended. Do not keep IMeshDb or IMeshTransaction, or pass them to background "
                + "work.");
        }

        if (!CanWrite)
        {
            throw Refuse(_kind == MeshCallKind.Hook
                ? "Cannot write tables in an activation or deactivation hook. Send a message to the key, and write in its method."
                : "Cannot write tables in a [ReadOnly] method. Remove [ReadOnly] from the method in the contract. To only "
                    + "read, use a query of the DbContext, or a connection from the NpgsqlDataSource.");
        }

        if (Transaction.Current is not null)
        {
            throw Refuse("Cannot write tables inside a TransactionScope. Remove the scope: the method already runs in one transaction.");
        }

        ThrowIfFailed();
    }

    private void ThrowIfFailed()
    {
        if (FindFailure(cause: null) is { } failure)
        {
            throw failure;
        }
    }

    private Exception? FindFailure(Exception? cause) => Volatile.Read(ref _failure) ?? _transaction?.State switch
    {
        ApplicationTransactionState.ConnectionLost => OnConnectionLost(cause),
        ApplicationTransactionState.EndedByApplication => Refuse(
            "Cannot store the method's changes, because the method has ended Mesh's transaction. Do not commit, roll back or dispose of "
            + "the transaction or its connection. To roll back, throw an exception.",
            cause),
        _ => null,
    };

    /// <summary>
    /// Fails the call after its connection was lost. If the method's own statement has made Npgsql close the connection, this counts as an
    /// ordinary failure of the method.
    /// </summary>
    private Exception OnConnectionLost(Exception? cause) =>
        cause is not null && ApplicationErrors.IsCausedByStatement(cause) ? Fail(cause) : RollBack(cause);

    /// <summary>
    /// Detects that a method has read a collection and run SQL concurrently on one connection. The method then runs again with two
    /// connections, and the failed run does not count as an attempt.
    /// </summary>
    private void CheckForCollision(Exception exception)
    {
        if (_borrowed is { WasUsed: true } && ApplicationErrors.Find<NpgsqlOperationInProgressException>(exception) is not null)
        {
            _sharedConnections.Exclude(_work.Contract.Name);
            OnOutage(exception);
        }
    }

    /// <summary>Fails the call so that it runs again, and uses no attempt.</summary>
    private Exception OnOutage(Exception cause)
    {
        _store.Store.ApplicationTables?.ReportOutage();
        return RollBack(cause);
    }

    private Task ReturnBorrowedAsync() => _borrowed?.ReturnAsync() ?? Task.CompletedTask;

    private Exception RollBack(Exception? cause)
    {
        var root = cause is null ? null : ApplicationErrors.FindCause(cause);
        var reason = root is null
            ? "the connection to PostgreSQL was closed, and the method has caught the error"
            : $"{root.GetType().Name}: {root.ReadMessage().TrimEnd('.')}";
        return Fail(new RolledBackException(
            $"Failed to use the tables for {_work.Contract.Name}/{_work.Key}: {reason}. Nothing was stored.", cause));
    }

    /// <summary>Records a failure. Returns the call's first failure, because later failures are its consequences.</summary>
    private Exception Fail(Exception failure) => Interlocked.CompareExchange(ref _failure, failure, null) ?? failure;

    /// <summary>Rolls back unless the transaction is committed, and returns the connection to its pool.</summary>
    private async Task ReleaseAsync(CommitOutcome? outcome)
    {
        // The call's own context has ended, but interceptors and the disposal of scoped services still work for its caller.
        AmbientContext.Hide();
        var context = AmbientContext.Begin(_context);
        try
        {
            await ((Task?)_beginning ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ReturnBorrowedAsync().ConfigureAwait(false);
            if (_transaction is { } transaction)
            {
                await transaction.DisposeAsync().ConfigureAwait(false);
            }

            await using (_scope.ConfigureAwait(false))
            {
                if (_session is not null)
                {
                    await _session.OnEndedAsync(outcome).ConfigureAwait(false);
                }
            }
        }
        catch (Exception exception) // the application's services may throw anything, and the call's outcome is already decided
        {
            var service = _work.Contract.Name;
            _node.ThrottledLog.Of($"{service} scope").ScopeDisposalFailed(exception, service);
        }
        finally
        {
            _lease?.Close(this);
            context?.End();
        }
    }
}
