using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>
/// Tells a context's <see cref="DbContextSession"/> about writes and errors, and keeps the key's transaction from ending. It changes
/// nothing for a context outside of a key's method.
/// </summary>
internal sealed class TableInterceptor : ISaveChangesInterceptor, IDbCommandInterceptor, IDbConnectionInterceptor, IDbTransactionInterceptor
{
    public static TableInterceptor Instance { get; } = new();

    public InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result) =>
        Wait(SavingChangesAsync(eventData, result));

    public async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (FindSession(eventData.Context) is { } session)
        {
            await session.OnSavingAsync(cancellationToken).ConfigureAwait(false);
        }
        else
        {
            PlainContextCheck.OnSaving(eventData.Context!);
        }

        return result;
    }

    public InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result) =>
        Wait(OnExecutingAsync(eventData, result, CancellationToken.None));

    public ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default) =>
        OnExecutingAsync(eventData, result, cancellationToken);

    public InterceptionResult<int> NonQueryExecuting(DbCommand command, CommandEventData eventData, InterceptionResult<int> result) =>
        Wait(OnExecutingAsync(eventData, result, CancellationToken.None));

    public ValueTask<InterceptionResult<int>> NonQueryExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default) =>
        OnExecutingAsync(eventData, result, cancellationToken);

    public InterceptionResult<object> ScalarExecuting(DbCommand command, CommandEventData eventData, InterceptionResult<object> result) =>
        Wait(OnExecutingAsync(eventData, result, CancellationToken.None));

    public ValueTask<InterceptionResult<object>> ScalarExecutingAsync(
        DbCommand command, CommandEventData eventData, InterceptionResult<object> result, CancellationToken cancellationToken = default) =>
        OnExecutingAsync(eventData, result, cancellationToken);

    public void SaveChangesFailed(DbContextErrorEventData eventData) => OnError(eventData.Context, eventData.Exception);

    public Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        SaveChangesFailed(eventData);
        return Task.CompletedTask;
    }

    public void CommandFailed(DbCommand command, CommandErrorEventData eventData) => OnError(eventData.Context, eventData.Exception);

    public Task CommandFailedAsync(DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        CommandFailed(command, eventData);
        return Task.CompletedTask;
    }

    public void ConnectionFailed(DbConnection connection, ConnectionErrorEventData eventData) =>
        FindSession(eventData.Context)?.Part.OnOpenFailed(eventData.Exception);

    public Task ConnectionFailedAsync(
        DbConnection connection, ConnectionErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        ConnectionFailed(connection, eventData);
        return Task.CompletedTask;
    }

    public InterceptionResult ConnectionOpening(DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        FindSession(eventData.Context)?.IsOpening = true;
        return result;
    }

    public ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default) =>
        new(ConnectionOpening(connection, eventData, result));

    public InterceptionResult<DbTransaction> TransactionStarting(
        DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result) =>
        FindSession(eventData.Context) is { Part.CanWrite: true } ? RefuseNewTransaction(eventData.Context, "begin", result) : result;

    public ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
        DbConnection connection, TransactionStartingEventData eventData, InterceptionResult<DbTransaction> result,
        CancellationToken cancellationToken = default) => new(TransactionStarting(connection, eventData, result));

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result) =>
        FindSession(eventData.Context)?.Transaction == result ? result : RefuseNewTransaction(eventData.Context, "supply", result);

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default) =>
        new(TransactionUsed(connection, eventData, result));

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result) =>
        RefuseEnd(eventData, "commit", result);

    public ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        new(TransactionCommitting(transaction, eventData, result));

    public InterceptionResult TransactionRollingBack(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result) =>
        RefuseEnd(eventData, "roll back", result);

    public ValueTask<InterceptionResult> TransactionRollingBackAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result,
        CancellationToken cancellationToken = default) =>
        new(TransactionRollingBack(transaction, eventData, result));

    private static DbContextSession? FindSession(DbContext? context) => MeshExecutionStrategy.Find(context)?.Session;

    private static void OnError(DbContext? context, Exception exception) => FindSession(context)?.Part.OnDatabaseError(exception);

    private static async ValueTask<T> OnExecutingAsync<T>(CommandEventData eventData, T result, CancellationToken cancellationToken)
    {
        if (FindSession(eventData.Context) is { } session)
        {
            await session.OnExecutingAsync(eventData.Command, eventData.CommandSource, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            PlainContextCheck.OnExecuting(eventData);
        }

        return result;
    }

    /// <summary>EF Core has opened the connection for the transaction, and would keep counting that in a pooled context.</summary>
    private static T RefuseNewTransaction<T>(DbContext? context, string verb, T result)
    {
        if (FindSession(context) is not null)
        {
            context!.Database.CloseConnection();
        }

        return RefuseInSession(context, verb, result);
    }

    private static InterceptionResult RefuseEnd(TransactionEventData eventData, string verb, InterceptionResult result) =>
        FindSession(eventData.Context)?.TransactionId == eventData.TransactionId
            ? RefuseInSession(eventData.Context, verb, result)
            : result;

    private static T RefuseInSession<T>(DbContext? context, string verb, T result) => FindSession(context) is { } session
        ? throw session.Part.Refuse(
            $"Cannot {verb} the transaction of a key's method, because Mesh commits it after the method has returned. To commit or roll "
            + "back a part of the method, call Database.BeginTransaction. To roll everything back, throw an exception.")
        : result;

    /// <summary>The synchronous methods of EF Core block their thread anyway.</summary>
    private static T Wait<T>(ValueTask<T> task) => task.IsCompletedSuccessfully ? task.Result : task.AsTask().GetAwaiter().GetResult();
}
