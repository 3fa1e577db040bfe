using System.Data;
using System.Data.Common;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The transactions that the code of one key's method sees: its own, or the one that its first write has begun.</summary>
/// <remarks>Interceptors learn of a commit only after the key's commit, because they often act on the outside world.</remarks>
internal sealed class MethodTransactions(DbContext context, TablePart part)
{
    private readonly List<TransactionEvents> _undecided = [];
    private readonly StaleEntities _stale = new();
    private TransactionEvents? _implicit;
    private IDbContextTransaction? _readOnly;
    private MeshTransaction? _ofKey;
    private bool _hasBegunSavepoint;

    /// <summary>The application's open transaction; null if there is none.</summary>
    public SavepointTransaction? Current { get; private set; }

    public RolledBackChanges RolledBack { get; } = new(context);

    /// <summary>Whether the key's transaction has ended, so that Mesh saves the context no more.</summary>
    public bool HasEnded { get; private set; }

    public bool HasSavepoints => _ofKey is { HasSavepoints: true };

    private IRelationalConnection Connection => context.GetService<IRelationalConnection>();

    private MeshTransaction KeyTransaction => _ofKey ??= MeshTransaction.GetCurrent(Connection);

    /// <summary>Code that begins its own transactions sees only those. Other code sees the key's transaction after a write.</summary>
    public IDbContextTransaction? GetVisible() => _hasBegunSavepoint ? Current
        : Connection.CurrentTransaction is null || !part.CanWrite ? Connection.CurrentTransaction
        : KeyTransaction;

    /// <inheritdoc cref="UnitOfWork.Mark"/>
    public Undo Mark()
    {
        var (undo, undoSaves) = (part.MarkCall(), _stale.Mark());
        return () =>
        {
            undoSaves();
            RolledBack.Add(ApplicationEntities.GetChanges(context));
            undo();
        };
    }

    public void OnSaving() => _stale.OnSaving(context, HasSavepoints ? ObservedTransaction.OnlySavepoints : null);

    public async Task<IDbContextTransaction> BeginAsync(IsolationLevel isolationLevel, bool isAsync, CancellationToken cancellationToken)
    {
        if (!part.CanWrite)
        {
            return await BeginReadOnlyAsync(isolationLevel, isAsync, cancellationToken).ConfigureAwait(false);
        }

        if (isolationLevel is not (IsolationLevel.Unspecified or IsolationLevel.ReadCommitted or IsolationLevel.ReadUncommitted))
        {
            throw part.Refuse(
                $"Cannot begin a {isolationLevel} transaction in a key's method, which runs in a read-committed transaction. To lock rows, "
                + "use SELECT ... FOR UPDATE.");
        }

        if (Current is not null)
        {
            throw new InvalidOperationException("Cannot begin a transaction, because the context is already in a transaction.");
        }

        _hasBegunSavepoint = true;
        var transaction = await part.GetAsync(cancellationToken).ConfigureAwait(false);
        var events = new TransactionEvents(context, transaction) { IsAsync = isAsync };

        // This precedes the savepoint, so that an interceptor's SET LOCAL also applies to writes that follow a rollback.
        await events.OnStartedAsync(cancellationToken).ConfigureAwait(false);
        await transaction.SaveAsync(SavepointTransaction.Name, cancellationToken).ConfigureAwait(false);
        KeyTransaction.OnCreated(SavepointTransaction.Name);
        return Current = new(KeyTransaction, events, part, OnEnded);

        void OnEnded(bool isCommitted)
        {
            Current = null;
            if (isCommitted)
            {
                _undecided.Add(events);
                IContextOutbox.Find(context)?.OnSavepointCommitted();
                return;
            }

            RolledBack.Add(ApplicationEntities.GetEntries(context));
        }
    }

    /// <summary>Called when the key's transaction has begun.</summary>
    public Task OnBegunAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        if (_hasBegunSavepoint)
        {
            return Task.CompletedTask;
        }

        _implicit = new(context, transaction);
        _undecided.Add(_implicit);
        return _implicit.OnStartedAsync(cancellationToken);
    }

    /// <summary>Rolls back a transaction that the method has left open, as the disposal of a context does.</summary>
    public ValueTask CloseAsync() => (Current ?? _readOnly)?.DisposeAsync() ?? default;

    /// <summary>Keeps the entities of a rollback out of Mesh's final save.</summary>
    /// <remarks>An assignment of the same value leaves no trace, so Mesh cannot know whether the method has repeated a change.</remarks>
    public void DiscardRolledBackChanges()
    {
        if ((_stale.FindTracked(context) ?? RolledBack.Discard()) is { } entry)
        {
            throw part.Refuse(
                $"Cannot store the method's changes, because its context may still have a rolled-back change of {entry.Metadata.DisplayName()}. "
                + "Call ChangeTracker.Clear() after the rollback, and load the entity again to repeat the change. To keep a change that "
                + "was never saved, call SaveChanges in the method.");
        }
    }

    /// <summary>Called after Mesh's final save. Returns whether an interceptor has sent messages, which need another save.</summary>
    public async Task<bool> OnCommittingAsync(CancellationToken cancellationToken)
    {
        var outbox = _ofKey is null ? null : IContextOutbox.Find(context);
        if (outbox is { HasLostCommittedMessages: true })
        {
            throw part.Refuse(
                "Cannot store the method's changes, because a message that an interceptor has sent in TransactionCommitting was never "
                + "saved, or was rolled back with a later transaction. Call SaveChanges in the interceptor, after the send.");
        }

        outbox?.ThrowIfMessageIsLost(context);
        if (_implicit is null)
        {
            return false;
        }

        await _implicit.OnCommittingAsync(cancellationToken).ConfigureAwait(false);
        return IContextOutbox.Find(context) is { HasUnsavedMessages: true };
    }

    /// <inheritdoc cref="ITableSession.OnEndedAsync"/>
    public async ValueTask OnEndedAsync(CommitOutcome? outcome)
    {
        Current?.Abandon();
        (Current, HasEnded) = (null, true);
        if (_undecided.Count > 0 && RunningCall.CurrentChain is { } chain)
        {
            RunningCall.Inherit(chain); // the commit is over, so an interceptor can send as it does in an endpoint
        }

        foreach (var events in outcome == CommitOutcome.InDoubt ? [] : _undecided)
        {
            await (outcome == CommitOutcome.Committed ? events.OnCommittedAsync() : events.OnRolledBackAsync()).ConfigureAwait(false);
        }
    }

    /// <summary>A read-only method or a hook has no transaction of its key, so it gets a real transaction that cannot write.</summary>
    private async Task<IDbContextTransaction> BeginReadOnlyAsync(IsolationLevel level, bool isAsync, CancellationToken cancellationToken)
    {
        _readOnly = isAsync
            ? await Connection.BeginTransactionAsync(level, cancellationToken).ConfigureAwait(false)
            : Connection.BeginTransaction(level);
        await using var command = Connection.DbConnection.CreateCommand();
        command.CommandText = "set transaction read only";
        await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
        return _readOnly;
    }
}
