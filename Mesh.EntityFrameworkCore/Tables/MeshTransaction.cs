using System.Data.Common;
using Mesh.EntityFrameworkCore.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>EF Core's transaction, whose savepoints also cover unsaved messages and the changes of a key.</summary>
/// <remarks>
/// Interceptors do not learn the name of a savepoint. As in PostgreSQL, a savepoint hides an earlier savepoint of the same name, and ends
/// together with any earlier one.
/// </remarks>
internal sealed class MeshTransaction(
    IRelationalConnection connection, DbTransaction transaction, Guid id, IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger,
    bool isOwned, ISqlGenerationHelper sql) : RelationalTransaction(connection, transaction, id, logger, isOwned, sql)
{
    /// <summary>The savepoint of <c>SaveChanges</c>, which needs no mark because it covers only that save's commands.</summary>
    private const string AutoSavepoint = "__EFSavePoint";

    private readonly List<(string Name, Action Undo)> _savepoints = [];

    public override void CreateSavepoint(string name)
    {
        base.CreateSavepoint(name);
        OnCreated(name);
    }

    public override async Task CreateSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await base.CreateSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        OnCreated(name);
    }

    public override void RollbackToSavepoint(string name)
    {
        base.RollbackToSavepoint(name);
        OnRolledBack(name);
    }

    public override async Task RollbackToSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await base.RollbackToSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        OnRolledBack(name);
    }

    public override void ReleaseSavepoint(string name)
    {
        base.ReleaseSavepoint(name);
        OnReleased(name);
    }

    public override async Task ReleaseSavepointAsync(string name, CancellationToken cancellationToken = default)
    {
        await base.ReleaseSavepointAsync(name, cancellationToken).ConfigureAwait(false);
        OnReleased(name);
    }

    public void OnCreated(string name)
    {
        if (name == AutoSavepoint)
        {
            return;
        }

        var context = Connection.Context;
        var undoSends = OutboxInterceptor.Find(context)?.Mark(context);
        var undoCall = MeshExecutionStrategy.Find(context)?.Session?.Transactions.Mark(isTransaction: name == SavepointTransaction.Name);
        _savepoints.Add((name, Undo));

        void Undo()
        {
            var hasLostEarlierMessages = undoSends?.Invoke() ?? false;
            undoCall?.Invoke(hasLostEarlierMessages);
        }
    }

    public void OnRolledBack(string name)
    {
        if (FindSavepoint(name) is >= 0 and var index)
        {
            _savepoints[index].Undo();
            RemoveFrom(index + 1);
        }
    }

    public void OnReleased(string name)
    {
        if (FindSavepoint(name) is >= 0 and var index)
        {
            RemoveFrom(index);
        }
    }

    /// <summary>Returns -1 for a savepoint that the application has created without EF Core.</summary>
    private int FindSavepoint(string name) => _savepoints.FindLastIndex(savepoint => savepoint.Name == name);

    private void RemoveFrom(int index) => _savepoints.RemoveRange(index, _savepoints.Count - index);

    internal sealed class Factory(RelationalTransactionFactoryDependencies dependencies) : IRelationalTransactionFactory
    {
        public RelationalTransaction Create(
            IRelationalConnection connection, DbTransaction transaction, Guid transactionId,
            IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool transactionOwned) =>
            new MeshTransaction(connection, transaction, transactionId, logger, transactionOwned, dependencies.SqlGenerationHelper);
    }
}
