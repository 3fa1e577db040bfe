using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>What the transactions of a context need from its outbox.</summary>
internal interface IContextOutbox
{
    /// <summary>Whether a message of a transaction that the key's method has committed is not in the database.</summary>
    bool HasLostCommittedMessages { get; }

    /// <summary>Whether the context has messages that no save has seen.</summary>
    bool HasUnsavedMessages { get; }

    /// <summary>Returns null for a context without <c>UseMeshOutbox</c>.</summary>
    static IContextOutbox? Find(DbContext context) => context.GetInfrastructure().GetService<IContextOutbox>();

    /// <summary>Returns the action for a rollback to a new savepoint.</summary>
    Action Mark(DbContext context);

    /// <summary>Refuses a commit after a rollback has undone a message that was sent before the savepoint of that rollback.</summary>
    void ThrowIfMessageIsLost(DbContext context);

    /// <summary>Called when a key's method has committed its own transaction.</summary>
    void OnSavepointCommitted();

    /// <summary>Tells <c>SendAsync</c> and <see cref="IMeshBackground"/> about the transaction that a task begins.</summary>
    void Watch(DbContext context, Task<IDbContextTransaction> begun);
}
