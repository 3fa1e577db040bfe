using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>
/// Suspends <c>EnableRetryOnFailure</c> while a context belongs to a key's method, because Mesh then repeats the whole method. At all other
/// times, it passes each operation to the configured strategy.
/// </summary>
/// <remarks>EF Core creates one for each context, so it is also where interceptors find the context's session.</remarks>
internal sealed class MeshExecutionStrategy(IExecutionStrategyFactory factory, ICurrentDbContext current)
    : IExecutionStrategy, IExecutionStrategyFactory
{
    public IExecutionStrategy Configured { get => field ??= factory.Create(); init; }

    /// <summary>Null unless the context belongs to a key's method.</summary>
    public DbContextSession? Session { get; set; }

    public bool RetriesOnFailure => Configured.RetriesOnFailure;

    public static MeshExecutionStrategy? Find(DbContext? context) => context?.GetService<IExecutionStrategy>() as MeshExecutionStrategy;

    /// <summary>Implements <c>CreateExecutionStrategy</c>. A retry inside a key's method could not restore the key's transaction.</summary>
    public IExecutionStrategy Create() => Session is null ? factory.Create() : new NonRetryingExecutionStrategy(current.Context);

    public TResult Execute<TState, TResult>(
        TState state, Func<DbContext, TState, TResult> operation, Func<DbContext, TState, ExecutionResult<TResult>>? verifySucceeded) =>
        Session is null ? Configured.Execute(state, operation, verifySucceeded) : Run(Session, state, operation);

    public Task<TResult> ExecuteAsync<TState, TResult>(
        TState state,
        Func<DbContext, TState, CancellationToken, Task<TResult>> operation,
        Func<DbContext, TState, CancellationToken, Task<ExecutionResult<TResult>>>? verifySucceeded,
        CancellationToken cancellationToken = default) => Session is null
        ? Watch(Configured.ExecuteAsync(state, operation, verifySucceeded, cancellationToken))
        : RunAsync(Session, state, operation, cancellationToken);

    /// <summary>Tells the outbox about a task that begins a transaction. The caller must not be an async method.</summary>
    public Task<T> Watch<T>(Task<T> task)
    {
        if (task is Task<IDbContextTransaction> begun)
        {
            IContextOutbox.Find(current.Context)?.Watch(current.Context, begun);
        }

        return task;
    }

    // EF Core passes the DatabaseFacade as the state only where the application opens the connection, or begins a transaction.
    private TResult Run<TState, TResult>(DbContextSession session, TState state, Func<DbContext, TState, TResult> operation)
    {
        var result = operation(current.Context, state);
        if (state is DatabaseFacade && result is not IDbContextTransaction)
        {
            session.OnOpenedByApplicationAsync(CancellationToken.None).GetAwaiter().GetResult();
        }

        return result;
    }

    private async Task<TResult> RunAsync<TState, TResult>(
        DbContextSession session, TState state, Func<DbContext, TState, CancellationToken, Task<TResult>> operation,
        CancellationToken cancellationToken)
    {
        var result = await operation(current.Context, state, cancellationToken).ConfigureAwait(false);
        if (state is DatabaseFacade && result is not IDbContextTransaction)
        {
            await session.OnOpenedByApplicationAsync(cancellationToken).ConfigureAwait(false);
        }

        return result;
    }
}
