using Mesh.Configuration;
using Mesh.Persistence;
using Microsoft.EntityFrameworkCore;

namespace Mesh.EntityFrameworkCore.Outbox;

/// <summary>What a rollback means for the unsaved messages of one context. There is one subclass for each value of <c>on-rollback</c>.</summary>
internal abstract class RolledBackMessages
{
    /// <inheritdoc cref="Tables.IContextOutbox.HasLostMessagesOfState"/>
    public virtual bool HasLostMessagesOfState => false;

    /// <summary>Whether <c>RollbackToSavepoint</c> leaves unsaved messages in the context, as it does with unsaved rows.</summary>
    public virtual bool OutlastNamedSavepoints => false;

    public static RolledBackMessages Create(OnRollback onRollback, TrackedMessages tracked) => onRollback switch
    {
        OnRollback.RestoreState => new OrphanedChanges(tracked),
        OnRollback.KeepState => new RepeatedSaves(tracked),
        _ => new GuessedRepetitions(tracked),
    };

    /// <summary>Discards the messages of a rollback, or keeps them for a later save.</summary>
    /// <param name="context">The context.</param>
    /// <param name="messages">The unsaved messages that the rollback covers; can be empty.</param>
    /// <param name="hasLostAcceptedChanges">Whether the rollback of a message has also undone a save that the context has accepted.</param>
    public abstract void OnRolledBack(DbContext context, List<TrackedMessage> messages, Predicate<TrackedMessage> hasLostAcceptedChanges);

    /// <summary>Called before each save, even if the context has no messages. Throws to refuse the save.</summary>
    public abstract void BeginSave(DbContext context);

    /// <summary>Called after a successful save.</summary>
    public virtual void EndSave()
    {
    }

    public virtual void OnAdded(TrackedMessage message)
    {
    }

    /// <summary>Called at a savepoint. Returns the action that gets the messages from before the savepoint that a rollback to it has undone.</summary>
    /// <param name="call">The method of a key that has created the savepoint; null outside a key.</param>
    public virtual Action<List<TrackedMessage>>? Mark(TablePart? call) => null;
}
