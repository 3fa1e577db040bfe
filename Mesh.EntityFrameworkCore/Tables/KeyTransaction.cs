using System.Data.Common;
using Mesh.Persistence;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>The key's transaction as the application sees it. A rollback to a savepoint also discards the sends since then.</summary>
/// <remarks>As in PostgreSQL, a savepoint hides an earlier savepoint of the same name, and ends together with any earlier one.</remarks>
internal sealed class KeyTransaction(IDbContextTransaction inner, TablePart part) : IDbContextTransaction, IInfrastructure<DbTransaction>
{
    private readonly List<(string Name, Action DiscardSends)> _savepoints = [];

    public Guid TransactionId => inner.TransactionId;

    public bool SupportsSavepoints => true;

    public DbTransaction Instance => inner.GetDbTransaction();

    public void Commit() => inner.Commit();

    public Task CommitAsync(CancellationToken cancellationToken = default) => inner.CommitAsync(cancellationToken);

    public void Rollback() => inner.Rollback();

    public Task RollbackAsync(CancellationToken cancellationToken = default) => inner.RollbackAsync(cancellationToken);

    public void CreateSavepoint(string name)
    {
        inner.CreateSavepoint(name);
        OnCreated(name);
    }

    public async Task CreateSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await inner.CreateSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        OnCreated(name);
    }

    public void RollbackToSavepoint(string name)
    {
        inner.RollbackToSavepoint(name);
        OnRolledBack(name);
    }

    public async Task RollbackToSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await inner.RollbackToSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        OnRolledBack(name);
    }

    public void ReleaseSavepoint(string name)
    {
        inner.ReleaseSavepoint(name);
        OnReleased(name);
    }

    public async Task ReleaseSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await inner.ReleaseSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        OnReleased(name);
    }

    public void Dispose() => inner.Dispose();

    public ValueTask DisposeAsync() => inner.DisposeAsync();

    private void OnCreated(string name) => _savepoints.Add((name, part.MarkSends()));

    private void OnRolledBack(string name)
    {
        var index = FindSavepoint(name);
        if (index >= 0)
        {
            _savepoints[index].DiscardSends();
            RemoveFrom(index + 1);
        }
    }

    private void OnReleased(string name)
    {
        var index = FindSavepoint(name);
        if (index >= 0)
        {
            RemoveFrom(index);
        }
    }

    /// <summary>Returns -1 for a savepoint that the application has created without EF Core.</summary>
    private int FindSavepoint(string name) => _savepoints.FindLastIndex(savepoint => savepoint.Name == name);

    private void RemoveFrom(int index) => _savepoints.RemoveRange(index, _savepoints.Count - index);
}
