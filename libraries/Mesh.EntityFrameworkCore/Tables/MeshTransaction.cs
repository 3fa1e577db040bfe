using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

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

    public bool HasSavepoints => _savepoints.Count > 0;

    /// <summary>Returns the current transaction. If the application's own factory has created it, returns a second object for it.</summary>
    public static MeshTransaction GetCurrent(IRelationalConnection connection) => connection.CurrentTransaction as MeshTransaction ?? new(
        connection, connection.CurrentTransaction!.GetDbTransaction(), connection.CurrentTransaction!.TransactionId,
        connection.Context.GetService<IDiagnosticsLogger<DbLoggerCategory.Database.Transaction>>(), isOwned: false,
        connection.Context.GetService<ISqlGenerationHelper>());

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
        var session = MeshExecutionStrategy.Find(context)?.Session is { Part.CanWrite: true } writing ? writing : null;
        var undoCall = session?.Transactions.Mark();
        var undoSends = IContextOutbox.Find(context)?.Mark(context);
        _savepoints.Add((name, Undo));

        void Undo()
        {
            undoCall?.Invoke();
            undoSends?.Invoke();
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

    /// <summary>Replaces EF Core's default factory, and yields to a factory of the application.</summary>
    internal sealed class Factory(IServiceProvider services, ISqlGenerationHelper sql) : IRelationalTransactionFactory
    {
        private IRelationalTransactionFactory? _ofApplication;

        public static void AddTo(DbContextOptionsBuilder options)
        {
            if (FindReplacement(options.Options, typeof(RelationalTransactionFactory)) is null)
            {
                options.ReplaceService<IRelationalTransactionFactory, RelationalTransactionFactory, Factory>();
            }
        }

        public RelationalTransaction Create(
            IRelationalConnection connection, DbTransaction transaction, Guid transactionId,
            IDiagnosticsLogger<DbLoggerCategory.Database.Transaction> logger, bool transactionOwned)
        {
            // EF Core prefers Mesh's replacement of one implementation to the application's replacement of any implementation.
            if (FindReplacement(connection.Context.GetService<IDbContextOptions>(), implementation: null) is not { } type)
            {
                return new MeshTransaction(connection, transaction, transactionId, logger, transactionOwned, sql);
            }

            _ofApplication ??= (IRelationalTransactionFactory)ActivatorUtilities.CreateInstance(services, type);
            return _ofApplication.Create(connection, transaction, transactionId, logger, transactionOwned);
        }

        private static Type? FindReplacement(IDbContextOptions options, Type? implementation) =>
            options.FindExtension<CoreOptionsExtension>()?.ReplacedServices
                ?.GetValueOrDefault((typeof(IRelationalTransactionFactory), implementation));
    }
}
