using Mesh.Persistence;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>What the transactions of a context need from its outbox.</summary>
internal interface IContextOutbox
{
    /// <summary>Whether a rollback has taken a message from before its savepoint, and has kept a change of the state from then.</summary>
    bool HasLostMessagesOfState { get; }

    /// <summary>Whether a message of a transaction that the key's method has committed is not in the database.</summary>
    bool HasLostCommittedMessages { get; }

    /// <summary>Whether the context has messages that no save has seen.</summary>
    bool HasUnsavedMessages { get; }

    /// <summary>Returns null for a context without <c>UseMeshOutbox</c>.</summary>
    static IContextOutbox? Find(DbContext context) => context.GetInfrastructure().GetService<IContextOutbox>();

    /// <summary>Returns the action for a rollback to a new savepoint. Its argument is whether changes of the key are undone too.</summary>
    /// <param name="context">The context.</param>
    /// <param name="isNamed">Whether <c>CreateSavepoint</c> has created the savepoint.</param>
    /// <param name="call">The method of a key that has created the savepoint; null outside a key.</param>
    Action<bool> Mark(DbContext context, bool isNamed, TablePart? call);

    /// <summary>Called when a key's method has committed its own transaction.</summary>
    void OnSavepointCommitted();

    /// <summary>Tells <c>SendAsync</c> in the caller's flow about the transaction that a task begins.</summary>
    void Watch(DbContext context, Task<IDbContextTransaction> begun);
}
