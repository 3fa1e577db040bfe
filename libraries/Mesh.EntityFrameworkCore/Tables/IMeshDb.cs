using Microsoft.EntityFrameworkCore;

namespace Mesh;

/// <summary>
/// Gives a service a <see cref="DbContext"/> whose changes are stored in the key's commit, together with the state, the messages and the
/// reply. Take it in the service's constructor, and register it with <see cref="MeshDbExtensions.UseDbContext{TContext}"/>.
/// </summary>
/// <remarks>
/// <para>
/// Mesh saves the tracked changes after the method has returned. If the method throws, nothing is stored. <c>BeginTransaction</c> creates a
/// savepoint. The context must use the PostgreSQL database that stores Mesh's state.
/// </para>
/// <para>
/// Register the context with <c>AddDbContext</c>, <c>AddDbContextPool</c>, a context factory or Aspire's <c>AddNpgsqlDbContext</c>. Its
/// connection can lead through PgBouncer in transaction mode.
/// </para>
/// <para>
/// <c>CurrentTransaction</c> is your open transaction. Until the method calls <c>BeginTransaction</c>, it is the key's transaction
/// after the first write. In a read-only method or a hook, <c>BeginTransaction</c> begins a separate, read-only transaction. <c>SET
/// LOCAL</c>, locks and deferred constraints last until the key's commit.
/// </para>
/// <para>
/// A rollback restores the key's state. To keep the state instead, set <see cref="ServiceSettings.OnRollback"/>.
/// </para>
/// <para>
/// Call <c>ChangeTracker.Clear()</c> after a rollback, also to a savepoint. The call fails if the method returns while the context has a
/// rolled-back change. To continue after a constraint error, remove the failed entities from the change tracker.
/// </para>
/// <para>
/// To continue after a raw SQL statement has failed, roll back to a savepoint first.
/// </para>
/// <para>
/// Transaction interceptors run with the request context. <c>TransactionStarting</c> does not run. <c>TransactionStarted</c> and
/// <c>TransactionCommitting</c> cannot replace or suppress the transaction. <c>TransactionCommitted</c> runs after the key's commit, or
/// <c>TransactionRolledBack</c> if nothing is stored. After an unknown outcome, neither runs.
/// </para>
/// <para>
/// In <c>ConnectionOpened</c>, create commands on the <c>DbConnection</c> that the interceptor receives, because SQL through the
/// context counts as a write. A filter must not write a row that the method has written, because it would wait for the method's lock.
/// Await each write, and do not dispose of the context. You can change <c>search_path</c>.
/// </para>
/// <para>
/// Unless a pooler is in between, Mesh prepares its commit statements on your connections. Npgsql then resets those connections without
/// <c>DISCARD ALL</c>, so a statement from your own SQL <c>PREPARE</c> stays until you deallocate it. If you discard Mesh's statements,
/// for example with <c>DEALLOCATE ALL</c>, the affected methods run again, and the node stops preparing. With <c>Max Auto Prepare</c>,
/// call <c>UnprepareAll</c> instead, because Npgsql keeps using statements that SQL has discarded.
/// </para>
/// </remarks>
/// <typeparam name="TContext">The application's context.</typeparam>
public interface IMeshDb<out TContext>
    where TContext : DbContext
{
    /// <summary>
    /// The context of the request's scope. Other dependencies of the same request that take the context get this object too.
    /// </summary>
    TContext Context { get; }
}
