using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore.Storage;
using IsolationLevel = System.Data.IsolationLevel;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Turns the application's transactions into savepoints while a context belongs to a key's method.</summary>
/// <param name="connection">Manages the transactions at all other times.</param>
/// <param name="strategy">Has the context's session.</param>
internal sealed class MeshTransactionManager(IRelationalConnection connection, MeshExecutionStrategy strategy)
    : IRelationalTransactionManager, ITransactionEnlistmentManager
{
    public IDbContextTransaction? CurrentTransaction => OfMethod is { } method ? method.GetVisible() : connection.CurrentTransaction;

    public Transaction? EnlistedTransaction => ((ITransactionEnlistmentManager)connection).EnlistedTransaction;

    private MethodTransactions? OfMethod => strategy.Session?.Transactions;

    public IDbContextTransaction BeginTransaction() => BeginTransaction(IsolationLevel.Unspecified);

    public IDbContextTransaction BeginTransaction(IsolationLevel isolationLevel) =>
        OfMethod?.BeginAsync(isolationLevel, isAsync: false, CancellationToken.None).GetAwaiter().GetResult()
        ?? strategy.Watch(Task.FromResult(connection.BeginTransaction(isolationLevel))).Result;

    public Task<IDbContextTransaction> BeginTransactionAsync(CancellationToken cancellationToken = default) =>
        BeginTransactionAsync(IsolationLevel.Unspecified, cancellationToken);

    public Task<IDbContextTransaction> BeginTransactionAsync(
        IsolationLevel isolationLevel, CancellationToken cancellationToken = default) =>
        OfMethod?.BeginAsync(isolationLevel, isAsync: true, cancellationToken)
        ?? strategy.Watch(connection.BeginTransactionAsync(isolationLevel, cancellationToken));

    public void CommitTransaction()
    {
        if (OfMethod?.Current is { } savepoint)
        {
            savepoint.Commit();
        }
        else
        {
            connection.CommitTransaction();
        }
    }

    public Task CommitTransactionAsync(CancellationToken cancellationToken = default) =>
        OfMethod?.Current?.CommitAsync(cancellationToken) ?? connection.CommitTransactionAsync(cancellationToken);

    public void RollbackTransaction()
    {
        if (OfMethod?.Current is { } savepoint)
        {
            savepoint.Rollback();
        }
        else
        {
            connection.RollbackTransaction();
        }
    }

    public Task RollbackTransactionAsync(CancellationToken cancellationToken = default) =>
        OfMethod?.Current?.RollbackAsync(cancellationToken) ?? connection.RollbackTransactionAsync(cancellationToken);

    public IDbContextTransaction? UseTransaction(DbTransaction? transaction) => connection.UseTransaction(transaction);

    public IDbContextTransaction? UseTransaction(DbTransaction? transaction, Guid transactionId) =>
        connection.UseTransaction(transaction, transactionId);

    public Task<IDbContextTransaction?> UseTransactionAsync(DbTransaction? transaction, CancellationToken cancellationToken = default) =>
        connection.UseTransactionAsync(transaction, cancellationToken);

    public Task<IDbContextTransaction?> UseTransactionAsync(
        DbTransaction? transaction, Guid transactionId, CancellationToken cancellationToken = default) =>
        connection.UseTransactionAsync(transaction, transactionId, cancellationToken);

    public void EnlistTransaction(Transaction? transaction) => ((ITransactionEnlistmentManager)connection).EnlistTransaction(transaction);

    public void ResetState() => connection.ResetState();

    public Task ResetStateAsync(CancellationToken cancellationToken = default) => connection.ResetStateAsync(cancellationToken);
}
