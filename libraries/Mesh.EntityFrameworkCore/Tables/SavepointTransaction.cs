using System.Data.Common;
using Mesh.Keys;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>What <c>BeginTransaction</c> returns in a key's method: a savepoint in the key's transaction.</summary>
/// <param name="outer">The key's transaction, which tracks the savepoints.</param>
/// <param name="events">Calls the interceptors.</param>
/// <param name="part">Learns of errors.</param>
/// <param name="onEnded">Called with true after a commit, and with false after a rollback.</param>
internal sealed class SavepointTransaction(MeshTransaction outer, TransactionEvents events, TablePart part, Action<bool> onEnded)
    : IDbContextTransaction, IInfrastructure<DbTransaction>
{
    public const string Name = "mesh_application";

    private bool _hasEnded;

    public Guid TransactionId => events.Id;

    public bool SupportsSavepoints => true;

    public DbTransaction Instance => outer.GetDbTransaction();

    public void Commit() => CommitAsync(isAsync: false, CancellationToken.None).GetAwaiter().GetResult();

    public Task CommitAsync(CancellationToken cancellationToken = default) => CommitAsync(isAsync: true, cancellationToken);

    public void Rollback() => RollbackAsync(isAsync: false).GetAwaiter().GetResult();

    public Task RollbackAsync(CancellationToken cancellationToken = default) => RollbackAsync(isAsync: true);

    public void CreateSavepoint(string name) => outer.CreateSavepoint(name);

    public Task CreateSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        outer.CreateSavepointAsync(name, cancellationToken);

    public void RollbackToSavepoint(string name) => outer.RollbackToSavepoint(name);

    public Task RollbackToSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        outer.RollbackToSavepointAsync(name, cancellationToken);

    public void ReleaseSavepoint(string name) => outer.ReleaseSavepoint(name);

    public Task ReleaseSavepointAsync(string name, CancellationToken cancellationToken = default) =>
        outer.ReleaseSavepointAsync(name, cancellationToken);

    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    public ValueTask DisposeAsync() => _hasEnded ? default : new(UndoAsync());

    /// <summary>Called when the key's transaction has ended, because another request may have its connection.</summary>
    public void Abandon() => _hasEnded = true;

    private async Task CommitAsync(bool isAsync, CancellationToken cancellationToken)
    {
        ThrowIfEnded();
        events.IsAsync = isAsync;
        await events.OnCommittingAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await Instance.ReleaseAsync(Name, cancellationToken).ConfigureAwait(false);
        }
        catch (DbException exception)
        {
            part.OnDatabaseError(exception);
            throw;
        }

        _hasEnded = true;
        outer.OnReleased(Name);
        onEnded(true);
    }

    private async Task RollbackAsync(bool isAsync)
    {
        ThrowIfEnded();
        events.IsAsync = isAsync;
        await events.OnRollingBackAsync().ConfigureAwait(false);
        await UndoAsync().ConfigureAwait(false);
        await events.OnRolledBackAsync().ConfigureAwait(false);
    }

    /// <summary>Does not throw, because an exception would hide the cause of the rollback. The whole call fails instead.</summary>
    private async Task UndoAsync()
    {
        _hasEnded = true;
        try
        {
            await Instance.RollbackAsync(Name).ConfigureAwait(false);
            await Instance.ReleaseAsync(Name).ConfigureAwait(false);
            outer.OnRolledBack(Name);
            outer.OnReleased(Name);
            onEnded(false);
        }
        catch (Exception exception) // detecting the context's changes runs the application's code
        {
            part.OnRollbackFailed(exception);
        }
    }

    private void ThrowIfEnded()
    {
        if (_hasEnded)
        {
            throw new InvalidOperationException("Cannot use the transaction, because it has ended. Begin a new transaction.");
        }
    }
}
