using System.Data;
using System.Data.Common;
using Mesh.TypedServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Connects the context of a request's scope to the request's commit, until the scope is disposed.</summary>
/// <remarks>
/// A pooled context outlives the scope, so disposal must undo everything. The container disposes of this object before the context.
/// </remarks>
internal abstract class DbContextSession(DbContext context) : ITableSession, IAsyncDisposable
{
    private TablePart? _part;
    private DbConnection? _observedConnection;
    private AutoTransactionBehavior _autoTransactions;
    private IDbContextTransaction? _transaction;
    private bool _hasOpened;

    /// <summary>Whether EF Core is about to open the connection.</summary>
    public bool IsOpening { get; set; }

    /// <summary>The transaction that Mesh has begun; null before the first write.</summary>
    public DbTransaction? Transaction { get; private set; }

    public TablePart Part => _part!;

    public bool HasChanges => context.ChangeTracker.HasChanges();

    private IRelationalConnection Connection => context.GetService<IRelationalConnection>();

    /// <exception cref="InvalidOperationException">The context cannot take part in a commit.</exception>
    public void Attach(TablePart part)
    {
        if (_part is not null)
        {
            return;
        }

        var name = context.GetType().Name;
        if (!context.Database.IsNpgsql())
        {
            throw new InvalidOperationException(
                $"Cannot use {name} in a key's commit, because its provider is {context.Database.ProviderName}. Configure it with "
                + "UseNpgsql.");
        }

        var strategy = MeshExecutionStrategy.Find(context) ?? throw new InvalidOperationException(
            $"Cannot use {name} in a key's commit, because it does not get its options from the container. Register it with AddDbContext, "
            + $"and pass the DbContextOptions<{name}> of its constructor to the base class.");
        part.UseSession(this);
        (_part, strategy.Session) = (part, this);

        // SaveChanges must not begin and commit a transaction of its own.
        _autoTransactions = context.Database.AutoTransactionBehavior;
        context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
        _observedConnection = context.Database.GetDbConnection();
        _observedConnection.StateChange += OnStateChange;
    }

    /// <summary>Begins the transaction before EF Core looks for it, so that a failed save rolls back to a savepoint.</summary>
    public async ValueTask OnSavingAsync(CancellationToken cancellationToken)
    {
        if (HasChanges)
        {
            await Part.GetAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Begins the transaction before a command that may write.</summary>
    public async ValueTask OnExecutingAsync(DbCommand command, CommandSource source, CancellationToken cancellationToken)
    {
        // A raw query can have RETURNING or FOR UPDATE. Where writes are refused, a plain SELECT is still allowed.
        var isRead = source is CommandSource.LinqQuery or CommandSource.ValueGenerator
            || (source == CommandSource.FromSqlQuery && !Part.CanWrite && IsSelect(command.CommandText));
        if (!isRead)
        {
            command.Transaction = await Part.GetAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask<DbConnection> OpenAsync(CancellationToken cancellationToken)
    {
        await Connection.OpenAsync(cancellationToken).ConfigureAwait(false); // the method of DatabaseFacade would retry
        _hasOpened = true;
        return Connection.DbConnection;
    }

    public async ValueTask UseAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        Transaction = transaction;
        _transaction = await context.Database.UseTransactionAsync(transaction, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask SaveAsync(CancellationToken cancellationToken)
    {
        if (!HasChanges)
        {
            return;
        }

        // Nothing continues after a failure of this save, so a savepoint would only cost a round trip.
        var usesSavepoints = context.Database.AutoSavepointsEnabled;
        context.Database.AutoSavepointsEnabled = false;
        try
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            context.Database.AutoSavepointsEnabled = usesSavepoints;
        }
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_observedConnection is null)
        {
            return;
        }

        _observedConnection.StateChange -= OnStateChange;
        _observedConnection = null;
        MeshExecutionStrategy.Find(context)!.Session = null;
        context.Database.AutoTransactionBehavior = _autoTransactions;
        if (_transaction is not null)
        {
            await _transaction.DisposeAsync().ConfigureAwait(false);
        }

        if (_hasOpened)
        {
            await Connection.CloseAsync().ConfigureAwait(false);
        }
    }

    private static bool IsSelect(string sql)
    {
        foreach (var line in sql.AsSpan().EnumerateLines())
        {
            var text = line.TrimStart();
            if (!text.IsEmpty && !text.StartsWith("--", StringComparison.Ordinal))
            {
                return text.StartsWith("select", StringComparison.OrdinalIgnoreCase);
            }
        }

        return false;
    }

    /// <summary>Statements that bypass EF Core before the transaction has begun would be committed by themselves.</summary>
    private void OnStateChange(object sender, StateChangeEventArgs change)
    {
        if (change.CurrentState != ConnectionState.Open)
        {
            return;
        }

        if (!IsOpening && Transaction is null)
        {
            throw Part.Refuse(
                "Cannot open the connection of IMeshDb directly, because its statements would not be part of the key's commit. Take "
                + "IMeshTransaction too, and use the connection of the transaction that GetAsync returns.");
        }

        IsOpening = false;
    }
}

/// <summary>The <see cref="IMeshDb{TContext}"/> of a request. A scoped service.</summary>
internal sealed class DbContextSession<TContext>(TContext context) : DbContextSession(context), IMeshDb<TContext>
    where TContext : DbContext
{
    public TContext Context { get; } = context;
}
