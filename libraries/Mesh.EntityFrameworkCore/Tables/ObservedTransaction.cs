using System.Transactions;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>What Mesh knows about a transaction of the application. Fails a scope's commit if a message is unsaved.</summary>
/// <param name="identity">EF Core's ID of the transaction, or the transaction of a <see cref="TransactionScope"/>.</param>
internal sealed class ObservedTransaction(object identity) : IEnlistmentNotification
{
    private bool _isWatching;

    /// <summary>Stands for a transaction in which only the rollback to a savepoint matters.</summary>
    public static ObservedTransaction OnlySavepoints { get; } = new(Guid.Empty) { IsCommitted = true };

    public object Identity => identity;

    public bool IsCommitted { get; set; }

    /// <summary>Known only for a <see cref="TransactionScope"/>. EF Core does not report the disposal of a transaction.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Null until the first send in a <see cref="TransactionScope"/>.</summary>
    public Func<bool>? HasUnsavedMessages { get; private set; }

    /// <summary>Called at the first send in a <see cref="TransactionScope"/>.</summary>
    public void Enlist(Transaction ambient, Func<bool> hasUnsavedMessages)
    {
        HasUnsavedMessages = hasUnsavedMessages;
        WatchScope();

        // This option votes in phase 0. A second participant in phase 1 would make Npgsql use PREPARE TRANSACTION.
        if (!HasEnded)
        {
            ambient.EnlistVolatile(this, EnlistmentOptions.EnlistDuringPrepareRequired);
        }
    }

    /// <summary>Learns the outcome of a <see cref="TransactionScope"/>. Does nothing for another transaction.</summary>
    public void WatchScope()
    {
        if (identity is Transaction ambient && !_isWatching)
        {
            _isWatching = true;
            ambient.TransactionCompleted += (_, completed) =>
                (IsCommitted, HasEnded) = (completed.Transaction?.TransactionInformation.Status == TransactionStatus.Committed, true);
        }
    }

    /// <summary>Keeps the current answer, because a pooled context will serve another request before the scope ends.</summary>
    public void OnContextDisposed()
    {
        var hasUnsavedMessages = HasUnsavedMessages?.Invoke() ?? false;
        HasUnsavedMessages = () => hasUnsavedMessages;
    }

    public void Prepare(PreparingEnlistment preparingEnlistment)
    {
        if (HasUnsavedMessages!())
        {
            preparingEnlistment.ForceRollback(new InvalidOperationException(
                "Cannot commit the TransactionScope, because a DbContext has unsaved messages. The transaction would store its changes "
                + "without them. Call SaveChanges before Complete."));
        }
        else
        {
            preparingEnlistment.Done();
        }
    }

    public void Commit(Enlistment enlistment) => enlistment.Done();

    public void Rollback(Enlistment enlistment) => enlistment.Done();

    public void InDoubt(Enlistment enlistment) => enlistment.Done();
}
