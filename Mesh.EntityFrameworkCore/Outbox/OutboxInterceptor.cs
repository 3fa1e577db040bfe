using System.Data.Common;
using System.Runtime.ExceptionServices;
using System.Transactions;
using Mesh.Capabilities;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.MailDelivery;
using Mesh.Persistence;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Follows the messages of one context through <c>SaveChanges</c>, and notifies their receivers after the commit.</summary>
/// <remarks>The change tracker decides what is stored. A missed notification only delays a message until the sweep finds it.</remarks>
internal sealed class OutboxInterceptor
    : DbCommandInterceptor, ISaveChangesInterceptor, IDbTransactionInterceptor, IContextOutbox, IResettableService, IDisposable
{
    private readonly TrackedMessages _tracked = new();
    private readonly UnsetIds _unsetIds = new();
    private Task<IDbContextTransaction>? _begun; // the last transaction of BeginTransaction
    private Guid _endedId; // interceptors run while an ended transaction is still the current one
    private (Guid TransactionId, List<OutgoingMessage> Messages)? _uncommitted;
    private MeshOutbox _outbox = null!; // set before the first message is tracked
    private OutboxAddress? _address; // set by the first save that has a message
    private bool _isSaveUnfinished; // a flag, because EF Core reports only some failures to an interceptor
    private bool _isInKey; // Mesh saves such a context, unless its method has failed

    public bool HasLostCommittedMessages => _tracked.Committed.HasUnwritten;

    public bool HasUnsavedMessages => _tracked.Unseen.Exists(message => message.IsPending);

    /// <summary>EF Core does not report the commit of a transaction that the application has passed to <c>UseTransaction</c>.</summary>
    private bool IsCommitReported => _tracked.Latest?.Identity is { } identity
        && (identity is Transaction || (_begun is { IsCompletedSuccessfully: true } && _begun.Result.TransactionId.Equals(identity)));

    public Action Mark(DbContext context, bool isNamed)
    {
        var undo = _tracked.Mark(context, isNamed);
        return () =>
        {
            undo();
            if (_tracked.Latest is not null && !IsCommitReported)
            {
                ThrowIfMessageIsLost(context);
            }
        };
    }

    public void ThrowIfMessageIsLost(DbContext context)
    {
        if (_tracked.Lost is { } lost)
        {
            var error = $"Cannot commit, because a rollback has undone the message '{GetMethod(lost)}' to '{lost.To.Service}', which was "
                + "sent before the transaction or savepoint began. To keep the message, call SaveChanges before BeginTransaction or "
                + "CreateSavepoint. To roll it back, send it after that call.";
            throw FindCommit(context)?.Refuse(error) ?? new InvalidOperationException(error);
        }
    }

    public void OnSavepointCommitted() => _tracked.Committed.Add(_tracked.Unseen.Where(message => message.IsPending));

    public void Watch(DbContext context, Task<IDbContextTransaction> begun)
    {
        _begun = begun;
        var connection = context.GetService<IRelationalConnection>();
        OpenTransactions.Add(() => begun.IsCompletedSuccessfully && connection.CurrentTransaction == begun.Result
            && _endedId != begun.Result.TransactionId);
    }

    public IOutgoingMessages CreateRecorder(DbContext context, MeshOutbox outbox)
    {
        var sender = GetSender(context);
        outbox.ThrowIfUnsupported();
        _outbox = outbox;
        _tracked.Outbox = outbox;
        if (context.Model.FindEntityType(OutboxModel.EntityName) is null)
        {
            throw new InvalidOperationException(
                $"Cannot send messages from {context.GetType().Name}, because its compiled model lacks the outbox. Call UseMeshOutbox() "
                + "in the design-time options too, and compile the model again.");
        }

        var lease = context.ContextId;
        return outbox.Messages.CreateRecorder(context: null, sender, message => Add(context, lease, message));
    }

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        BeginSaveAsync(eventData.Context!, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        return result;
    }

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        await BeginSaveAsync(eventData.Context!, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public override InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
    {
        PrepareCommandAsync(command, eventData, CancellationToken.None).AsTask().GetAwaiter().GetResult();
        return result;
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        await PrepareCommandAsync(command, eventData, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        _isSaveUnfinished = false;
        if (_tracked.TakeSaved(eventData.Context!) is { Count: > 0 } saved)
        {
            NotifyAfterCommit(eventData.Context!, saved);
        }

        return result;
    }

    public ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default) =>
        new(SavedChanges(eventData, result));

    public void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        if (_tracked.All.Count == 0)
        {
            return;
        }

        OnSaveUnfinished(eventData.Context!);
        if (eventData.Exception is DbUpdateException { InnerException: MeshException refusal })
        {
            ExceptionDispatchInfo.Throw(refusal); // from PrepareCommandAsync
        }

        if (eventData.Exception is DbUpdateException { InnerException: PostgresException error } failure
            && _address is not null && PostgresOutbox.Explain(error, _address) is { } explanation)
        {
            throw new DbUpdateException(explanation, error, failure.Entries);
        }
    }

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public void SaveChangesCanceled(DbContextEventData eventData) => OnSaveUnfinished(eventData.Context!);

    public Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesCanceled(eventData);
        return Task.CompletedTask;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (_tracked is { All: not [.., { WasSeen: false }], Lost: null } || eventData.Context is not { } context)
        {
            return result;
        }

        _tracked.FollowTransaction(context);
        ThrowIfMessageIsLost(context);
        if (HasUnsavedMessages)
        {
            throw new InvalidOperationException(
                $"Cannot commit the transaction of {context.GetType().Name}, because the context has unsaved messages. The transaction "
                + "would store its changes without them. Call SaveChanges before the commit.");
        }

        return result;
    }

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction,
        TransactionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default) => new(TransactionCommitting(transaction, eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        _endedId = eventData.TransactionId;
        _tracked.OnCommitted(eventData.TransactionId);
        if (_uncommitted is var (transactionId, messages) && transactionId == eventData.TransactionId)
        {
            _outbox.Messages.Store.Notify(messages);
        }

        _uncommitted = null;
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    public void TransactionRolledBack(DbTransaction transaction, TransactionEndEventData eventData) => _endedId = eventData.TransactionId;

    public Task TransactionRolledBackAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionRolledBack(transaction, eventData);
        return Task.CompletedTask;
    }

    public void RolledBackToSavepoint(DbTransaction transaction, TransactionEventData eventData)
    {
        if (eventData.Context is { } context && ContextServices.FindTransaction(context) is not MeshTransaction
            && _tracked.All.LastOrDefault(message => message is { SentIn: not null, IsPending: true }) is { Message: var kept })
        {
            _outbox.Messages.GetLog(kept).SavepointNotFollowed(GetMethod(kept), kept.To.Service);
        }
    }

    public Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    /// <summary>Called when the context returns to its pool.</summary>
    public void ResetState()
    {
        if (!_isInKey && _tracked.Unseen is [.., { Message: var last }] unseen)
        {
            _outbox.Messages.GetLog(last).MessagesNotSaved(unseen.Count, GetMethod(last), last.To.Service);
        }

        _tracked.Clear();
        _uncommitted = null;
        _isSaveUnfinished = false;
    }

    public void Dispose() => ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default)
    {
        ResetState();
        return Task.CompletedTask;
    }

    /// <summary>Returns the key's commit that the context writes in; null if the context commits by itself.</summary>
    private static TablePart? FindCommit(DbContext context) => MeshExecutionStrategy.Find(context)?.Session?.Part
        ?? TablePart.FindOwner(ContextServices.FindTransaction(context)?.GetDbTransaction());

    /// <exception cref="InvalidOperationException">The code is a stateful method, and the context is not part of its commit.</exception>
    private static DurableKey? GetSender(DbContext context)
    {
        var sender = FindCommit(context)?.Key;
        if (sender is null)
        {
            ExternalMessages.ThrowIfInStatefulMethod("DbContext.Messages()", ", or take IMeshDb<TContext> and use its context");
        }

        return sender;
    }

    private static string GetMethod(OutgoingMessage message) => MessageCodec.ReadSentMethod(message);

    private void Add(DbContext context, DbContextId lease, PendingMessage pending)
    {
        ObjectDisposedException.ThrowIf(context.ContextId != lease, context); // a pooled context may serve another request by now
        _ = GetSender(context);
        _isInKey = MeshExecutionStrategy.Find(context)?.Session is { Transactions.HasEnded: false };
        _unsetIds.ThrowIfInSend(context, pending.Message.To, pending.Call);
        pending = _outbox.AddId(pending);
        FindCommit(context)?.OnSent(pending.Message, pending.Call);
        _tracked.Add(context, OutboxModel.CreateRow(pending.Message), pending);
        context.SaveChangesFailed -= OnSaveFailed;
        context.SaveChangesFailed += OnSaveFailed; // EF Core removes the handler when a context returns to its pool
        WarnIfSaveHasFailed(pending.Message);
    }

    /// <summary>EF Core reports a concurrency conflict to the context's event, but not to <see cref="SaveChangesFailed"/>.</summary>
    private void OnSaveFailed(object? context, SaveChangesFailedEventArgs failure)
    {
        if (failure.Exception is DbUpdateConcurrencyException)
        {
            OnSaveUnfinished((DbContext)context!);
        }
    }

    /// <summary>Records the save again, because the application's interceptors may have changed further entities.</summary>
    private void OnSaveUnfinished(DbContext context)
    {
        if (_tracked.All.Count > 0)
        {
            _isSaveUnfinished = true;
            _tracked.MarkSeen(context, hasDetectedChanges: true);
        }
    }

    /// <summary>Only warns, because a correct application can do this on purpose.</summary>
    private void WarnIfSaveHasFailed(OutgoingMessage message)
    {
        if (_isSaveUnfinished && _tracked.All.SkipLast(1).Any(earlier => earlier.IsPending))
        {
            _outbox.Messages.GetLog(message).SentAfterFailedSave(GetMethod(message), message.To.Service);
        }

        _isSaveUnfinished = false;
    }

    private async ValueTask BeginSaveAsync(DbContext context, CancellationToken cancellationToken)
    {
        if (ContextServices.IsNpgsql(context))
        {
            _tracked.FollowTransaction(context);
            _tracked.Stale.OnSaving(context, IsCommitReported ? _tracked.Latest : null);
        }

        if (_tracked.All.Count == 0)
        {
            _tracked.Orphaned.ThrowIfInSave(context);
            return;
        }

        _tracked.BeginSave(context);
        var hasFailedBefore = _isSaveUnfinished;
        _isSaveUnfinished = true;
        await AdmitAsync(context, _tracked.All, cancellationToken).ConfigureAwait(false);
        _isSaveUnfinished = hasFailedBefore; // the application's interceptors run next, and may send
    }

    private async ValueTask PrepareCommandAsync(DbCommand command, CommandEventData eventData, CancellationToken cancellationToken)
    {
        if (_tracked.All.Count == 0 || eventData.CommandSource != CommandSource.SaveChanges)
        {
            return;
        }

        _isSaveUnfinished = true;
        if (_tracked.Unseen is { Count: > 0 } unseen) // an interceptor of the application has sent these during the save
        {
            await AdmitAsync(eventData.Context!, unseen, cancellationToken).ConfigureAwait(false);
            _tracked.MarkSeen(eventData.Context!, hasDetectedChanges: true);
        }

        OutboxModel.Address(command, _address!);
    }

    private async ValueTask AdmitAsync(DbContext context, IEnumerable<TrackedMessage> messages, CancellationToken cancellationToken)
    {
        PendingMessage[] pending = FindCommit(context) is null ? [.. messages.Select(message => message.Pending)] : [];
        if (pending is [{ Message: var first }, ..] && _tracked.Stale.FindTracked(context)?.Metadata.DisplayName() is { } entity)
        {
            throw new InvalidOperationException(
                $"Cannot store the message '{GetMethod(first)}' to '{first.To.Service}', because its context still shows a rolled-back "
                + $"change of {entity} as stored. Call ChangeTracker.Clear() after the rollback, and then load, change and send again.");
        }

        _address = await _outbox.PrepareAsync(pending, cancellationToken).ConfigureAwait(false);
    }

    private void NotifyAfterCommit(DbContext context, List<OutgoingMessage> saved)
    {
        var messages = _outbox.Messages.Store;
        if (FindCommit(context) is { } commit)
        {
            commit.OnInserted(saved);
        }
        else if (ContextServices.FindTransaction(context) is { } transaction)
        {
            if (_uncommitted?.TransactionId != transaction.TransactionId)
            {
                _uncommitted = (transaction.TransactionId, []);
            }

            _uncommitted!.Value.Messages.AddRange(saved);
        }
        else if (ContextServices.FindAmbientTransaction(context) is { } ambient)
        {
            ambient.TransactionCompleted += (_, completed) =>
            {
                if (completed.Transaction?.TransactionInformation.Status == TransactionStatus.Committed)
                {
                    messages.Notify(saved);
                }
            };
        }
        else
        {
            messages.Notify(saved);
        }
    }
}
