using Mesh.Storage;
using Npgsql;

namespace Mesh.Keys;

/// <summary>Reads a method's collections in its transaction. Behind a pooler, waiting for a second connection could deadlock.</summary>
/// <param name="transaction">The method's transaction.</param>
/// <param name="turn">A semaphore with one place, because a connection runs one statement at a time.</param>
/// <param name="onFailure">Called if a read has ended the transaction.</param>
internal sealed class BorrowedConnection(IApplicationTransaction transaction, FifoSemaphore turn, Action<Exception> onFailure)
    : IBorrowedConnection
{
    private volatile bool _wasUsed;
    private bool _isReturned; // guarded by the turn

    /// <summary>Whether a read has begun on the connection.</summary>
    public bool WasUsed => _wasUsed;

    public async Task<(bool HasRead, T? Result)> TryReadAsync<T>(Func<IEntryReader, Task<T>> read)
    {
        await turn.TakeAsync(CancellationToken.None).ConfigureAwait(false);
        try
        {
            if (_isReturned || transaction.State != ApplicationTransactionState.Open)
            {
                return default;
            }

            _wasUsed = true;
            return (true, await read(transaction.Entries).ConfigureAwait(false));
        }
        catch (Exception exception) when (exception is NpgsqlOperationInProgressException
            or PostgresException { SqlState: PostgresErrorCodes.InFailedSqlTransaction })
        {
            return default; // the method has an open reader, or has yet to roll back to a savepoint
        }
        catch (Exception exception) // the application configures this connection, so it may throw anything
        {
            onFailure(exception);
            return default;
        }
        finally
        {
            // The method resumes only after the reads that are queued, so that its next statement does not race with one of them.
            turn.Release();
            await turn.TakeAsync(CancellationToken.None).ConfigureAwait(false);
            turn.Release();
        }
    }

    /// <summary>Waits for reads that the method has not awaited, and refuses further reads.</summary>
    public async Task ReturnAsync()
    {
        await turn.TakeAsync(CancellationToken.None).ConfigureAwait(false);
        _isReturned = true;
        turn.Release();
    }
}
