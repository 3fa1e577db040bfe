using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Mesh.Keys;
using Mesh.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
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
    private const int MaxSaves = 10;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>The session that is beginning its transaction. Connection and transaction interceptors run in that flow.</summary>
    private static readonly AsyncLocal<DbContextSession?> Opener = new();

    private static readonly ConcurrentDictionary<Type, bool> OverridesByType = new();

    private readonly UnsetIds _unsetIds = new();
    private TablePart? _part;
    private MeshExecutionStrategy? _strategy;
    private IConcurrencyDetector? _detector;
    private DbConnection? _observedConnection;
    private AutoTransactionBehavior _autoTransactions;
    private IDbContextTransaction? _transaction;
    private EntityEntry? _unacceptedInsert;
    private int _opens;
    private bool _beginsWithCommand; // the running save begins the transaction in the round trip of its first command
    private volatile bool _isBeginningSave;

    /// <summary>Whether EF Core is about to open the connection.</summary>
    public bool IsOpening { get; set; }

    /// <summary>The transaction that Mesh has begun; null before the first write.</summary>
    public DbTransaction? Transaction { get; private set; }

    public TablePart Part => _part!;

    public MethodTransactions Transactions { get; private set; } = null!;

    /// <summary>The ID that EF Core has given to <see cref="Transaction"/>.</summary>
    public Guid? TransactionId => _transaction?.TransactionId;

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
        if (!ContextServices.IsNpgsql(context))
        {
            throw new InvalidOperationException(
                $"Cannot use {name} in a key's commit, because its provider is {context.Database.ProviderName}. Configure it with "
                + "UseNpgsql.");
        }

        var strategy = MeshExecutionStrategy.Find(context) ?? throw new InvalidOperationException(
            $"Cannot use {name} in a key's commit, because it does not get its options from the container. Register it with AddDbContext, "
            + $"and pass the DbContextOptions<{name}> of its constructor to the base class.");
        part.UseSession(this);
        Transactions = new(context, part);
        (_part, _strategy, strategy.Session) = (part, strategy, this);
        _detector = context.GetService<IConcurrencyDetector>();
        context.SavedChanges += OnSaved;

        // SaveChanges must not begin and commit a separate transaction.
        _autoTransactions = context.Database.AutoTransactionBehavior;
        context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Never;
        _observedConnection = Connection.DbConnection;
        _observedConnection.StateChange += OnStateChange;
        part.AddPool(context.GetType(), () => _observedConnection.ConnectionString);
    }

    /// <summary>Begins the transaction before EF Core looks for it, so that a failed save rolls back to a savepoint.</summary>
    public async ValueTask OnSavingAsync(CancellationToken cancellationToken)
    {
        Transactions.OnSaving();
        if (_beginsWithCommand || !HasChanges)
        {
            return;
        }

        _isBeginningSave = true;
        try
        {
            await Part.GetAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _isBeginningSave = false;
        }
    }

    /// <summary>Begins the transaction after <c>OpenConnection</c>, because the statements that follow can bypass EF Core.</summary>
    public Task OnOpenedByApplicationAsync(CancellationToken cancellationToken)
    {
        _opens++;
        return Part.CanWrite ? Part.GetAsync(cancellationToken).AsTask() : Task.CompletedTask;
    }

    /// <summary>Begins the transaction before a command that may write.</summary>
    public async ValueTask OnExecutingAsync(DbCommand command, CommandSource source, CancellationToken cancellationToken)
    {
        // A raw query can have RETURNING or FOR UPDATE. Where writes are refused, a plain SELECT is still allowed.
        var isRead = source switch
        {
            CommandSource.ValueGenerator => true,
            CommandSource.LinqQuery => !Part.CanWrite || !command.CommandText.Contains(RawSqlTagger.Tag, StringComparison.Ordinal),
            CommandSource.FromSqlQuery => !Part.CanWrite && IsSelect(command.CommandText),
            _ => false,
        };

        // A statement of such an interceptor cannot wait for the transaction, because the transaction waits for the interceptor.
        if (!isRead && Opener.Value != this)
        {
            var firstCommand = _beginsWithCommand && source == CommandSource.SaveChanges ? command : null;
            command.Transaction = await Part.GetAsync(firstCommand, cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask<DbConnection> OpenAsync(CancellationToken cancellationToken)
    {
        Opener.Value = this;
        await Connection.OpenAsync(cancellationToken).ConfigureAwait(false); // the method of DatabaseFacade would retry
        _opens++;
        return Connection.DbConnection;
    }

    public async ValueTask UseAsync(DbTransaction transaction, CancellationToken cancellationToken)
    {
        Transaction = transaction;
        var manager = (IRelationalTransactionManager)context.GetService<IDbContextTransactionManager>();
        _transaction = await manager.UseTransactionAsync(transaction, Guid.NewGuid(), cancellationToken).ConfigureAwait(false);
        Opener.Value = this;
        await Transactions.OnBegunAsync(transaction, cancellationToken).ConfigureAwait(false);
    }

    public void OnSending(DurableKey to, StoredCall call) => _unsetIds.ThrowIfInSend(context, to, call);

    public ValueTask OnEndedAsync(CommitOutcome? outcome) => Transactions.OnEndedAsync(outcome);

    public async ValueTask SaveAsync(CancellationToken cancellationToken)
    {
        if (IsOperationRunning())
        {
            var refusal = Part.Refuse(
                "Cannot store the method's changes, because the method has returned while its context was in use. Await each operation.");
            await WaitForOperationAsync(cancellationToken).ConfigureAwait(false);
            throw refusal;
        }

        await Transactions.CloseAsync().ConfigureAwait(false);
        Transactions.DiscardRolledBackChanges();
        await SaveAllAsync(cancellationToken).ConfigureAwait(false);
        if (await Transactions.OnCommittingAsync(cancellationToken).ConfigureAwait(false))
        {
            await SaveAllAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_observedConnection is null)
        {
            return;
        }

        await WaitForOperationAsync(CancellationToken.None).ConfigureAwait(false);
        await Transactions.CloseAsync().ConfigureAwait(false);
        _observedConnection.StateChange -= OnStateChange;
        _observedConnection = null;
        context.SavedChanges -= OnSaved;
        if (_strategy!.Session == this) // if the method has disposed of a pooled context, another request may have it
        {
            _strategy.Session = null;
        }

        context.Database.AutoTransactionBehavior = _autoTransactions;
        if (_transaction is not null)
        {
            await _transaction.DisposeAsync().ConfigureAwait(false);
        }

        // EF Core counts the calls that open the connection. A pooled context would keep a connection that the method has left open.
        for (; _opens > 0; _opens--)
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

    /// <summary>An operation that the method has not awaited must not continue without the session, and commit by itself.</summary>
    private async ValueTask WaitForOperationAsync(CancellationToken cancellationToken)
    {
        while (IsOperationRunning())
        {
            await Task.Delay(PollInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsOperationRunning()
    {
        try
        {
            if (!_isBeginningSave)
            {
                _detector!.EnterCriticalSection().Dispose();
                return false;
            }
        }
        catch (InvalidOperationException)
        {
            // Another operation is in the critical section.
        }

        return true;
    }

    private async ValueTask SaveAllAsync(CancellationToken cancellationToken)
    {
        var hasChanges = HasChanges;
        if (hasChanges && !OverridesAsyncSave() && OverridesSyncSave())
        {
            throw Part.Refuse(
                $"Cannot save the context of IMeshDb, because {context.GetType().Name} overrides SaveChanges but not SaveChangesAsync, "
                + "which Mesh calls. Override SaveChangesAsync too, or call SaveChanges at the end of the method.");
        }

        // An override or an interceptor can publish the domain events of an unchanged entity, and can add rows after a save.
        var mustSave = hasChanges || (Part.CanWrite && context.ChangeTracker.Entries().Any());
        for (var saves = 0; mustSave; saves++)
        {
            if (_unacceptedInsert is { State: EntityState.Added, Entity: var inserted }
                && context.ChangeTracker.Entries().Any(entry => entry.Entity == inserted))
            {
                throw Part.Refuse(
                    "Cannot save the context of IMeshDb, because it would insert the same rows again. Call "
                    + "ChangeTracker.AcceptAllChanges() after SaveChanges(acceptAllChangesOnSuccess: false).");
            }

            if (saves == MaxSaves)
            {
                throw Part.Refuse(
                    $"Cannot save the context of IMeshDb, because it still has changes after {MaxSaves} saves. Make sure that no override "
                    + "of SaveChanges and no interceptor changes an entity after every save.");
            }

            await SaveOnceAsync(cancellationToken).ConfigureAwait(false);
            mustSave = HasChanges;
        }
    }

    private async ValueTask SaveOnceAsync(CancellationToken cancellationToken)
    {
        // A savepoint costs round trips. Only an override can continue after a failure of this save, for example to resolve a conflict.
        var usesSavepoints = context.Database.AutoSavepointsEnabled;
        var isOverridden = OverridesAsyncSave();
        context.Database.AutoSavepointsEnabled = usesSavepoints && isOverridden;
        _beginsWithCommand = Transaction is null && Part.CanWrite && !isOverridden && !ApplicationInterceptors.CanSeeBegin(context)
            && context.Database.AutoTransactionBehavior == AutoTransactionBehavior.Never;
        try
        {
            await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _beginsWithCommand = false;
            context.Database.AutoSavepointsEnabled = usesSavepoints;
        }
    }

    private bool OverridesSyncSave() =>
        new Func<int>(context.SaveChanges).Method.DeclaringType != typeof(DbContext)
        || new Func<bool, int>(context.SaveChanges).Method.DeclaringType != typeof(DbContext);

    private bool OverridesAsyncSave() => OverridesByType.GetOrAdd(
        context.GetType(),
        static (_, db) => new Func<CancellationToken, Task<int>>(db.SaveChangesAsync).Method.DeclaringType != typeof(DbContext)
            || new Func<bool, CancellationToken, Task<int>>(db.SaveChangesAsync).Method.DeclaringType != typeof(DbContext),
        context);

    private void OnSaved(object? sender, SavedChangesEventArgs saved)
    {
        _unacceptedInsert = saved.AcceptAllChangesOnSuccess
            ? null
            : context.ChangeTracker.Entries().FirstOrDefault(entry => entry.State == EntityState.Added);
        if (saved.AcceptAllChangesOnSuccess)
        {
            Transactions.RolledBack.Forget();
        }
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
