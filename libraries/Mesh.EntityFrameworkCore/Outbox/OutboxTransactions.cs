using System.Data.Common;
using System.Transactions;
using Mesh.Background;
using Mesh.EntityFrameworkCore.Tables;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>Follows the transactions of one context: refuses a commit that lacks a message, and notifies the receivers after a commit.</summary>
/// <remarks>A missed notification only delays a message until the sweep finds it.</remarks>
internal sealed class OutboxTransactions(TrackedMessages tracked) : IDbTransactionInterceptor, IContextOutbox
{
    private Task<IDbContextTransaction>? _begun; // the last transaction of BeginTransaction
    private Guid _endedId; // interceptors run while an ended transaction is still the current one
    private (Guid TransactionId, List<OutgoingMessage> Messages)? _uncommitted;
    private (OpenTransactions Transactions, DbContext Context)? _registered;

    public bool HasLostCommittedMessages => tracked.Committed.HasUnwritten;

    public bool HasUnsavedMessages => tracked.Unseen.Exists(message => message.IsPending);

    /// <summary>EF Core does not report the commit of a transaction that the application has passed to <c>UseTransaction</c>.</summary>
    public bool IsCommitReported => tracked.Latest?.Identity is { } identity
        && (identity is Transaction || (_begun is { IsCompletedSuccessfully: true } && _begun.Result.TransactionId.Equals(identity)));

    /// <summary>Returns the key's commit that the context writes in; null if the context commits by itself.</summary>
    public static TablePart? FindCommit(DbContext context) => MeshExecutionStrategy.Find(context)?.Session?.Part
        ?? TablePart.FindOwner(ContextServices.FindTransaction(context)?.GetDbTransaction());

    public Action Mark(DbContext context)
    {
        var undo = tracked.Mark(context);
        return () =>
        {
            undo();
            if (tracked.Latest is not null && !IsCommitReported)
            {
                ThrowIfMessageIsLost(context);
            }
        };
    }

    public void ThrowIfMessageIsLost(DbContext context)
    {
        if (tracked.Lost is { } lost)
        {
            var error = $"Cannot commit, because a rollback has undone the message {lost}, which was sent before the transaction or "
                + "savepoint began. To keep the message, call SaveChanges before BeginTransaction or CreateSavepoint, or send it again. "
                + "To roll it back, send it after that call.";
            throw FindCommit(context)?.Refuse(error) ?? new InvalidOperationException(error);
        }
    }

    public void OnSavepointCommitted() => tracked.Committed.Add(tracked.Unseen.Where(message => message.IsPending));

    public void Watch(DbContext context, Task<IDbContextTransaction> begun)
    {
        _begun = begun;
        var connection = context.GetService<IRelationalConnection>();
        OpenTransactions.AddToFlow(IsOpen);
        var owner = ContextServices.FindProvider(context);
        if (owner?.GetService<OpenTransactions>() is { } transactions)
        {
            _registered = (transactions, context);
            transactions.Add(context, owner, IsOpen);
        }

        bool IsOpen() => begun.IsCompletedSuccessfully && connection.CurrentTransaction == begun.Result && _endedId != begun.Result.TransactionId;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        if (tracked is { All: not [.., { WasSeen: false }], Lost: null } || eventData.Context is not { } context)
        {
            return result;
        }

        tracked.FollowTransaction(context);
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
        tracked.OnCommitted(eventData.TransactionId);
        if (_uncommitted is var (transactionId, messages) && transactionId == eventData.TransactionId)
        {
            tracked.Outbox.Messages.Store.Notify(messages);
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
        if (eventData.Context is { } context && ContextServices.FindTransaction(context) is not MeshTransaction)
        {
            foreach (var message in tracked.All)
            {
                message.IsInDoubt |= message.SentIn is not null;
            }
        }
    }

    public Task RolledBackToSavepointAsync(
        DbTransaction transaction, TransactionEventData eventData, CancellationToken cancellationToken = default)
    {
        RolledBackToSavepoint(transaction, eventData);
        return Task.CompletedTask;
    }

    /// <summary>Called when the context is disposed of, or returns to its pool.</summary>
    public void Clear()
    {
        _registered?.Transactions.Remove(_registered.Value.Context);
        (_registered, _uncommitted) = (null, null);
    }

    public void NotifyAfterCommit(DbContext context, List<OutgoingMessage> saved)
    {
        var messages = tracked.Outbox.Messages.Store;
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
