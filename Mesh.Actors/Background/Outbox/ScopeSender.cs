using System.Collections.Concurrent;
using System.Transactions;
using Mesh.Storage;
using Mesh.Storage.Memory;
using Mesh.Storage.Postgres;
using Npgsql;

namespace Mesh.Background;

/// <summary>Stores the messages of <c>IMesh.SendAsync</c> in the transaction of a <see cref="TransactionScope"/>. Thread-safe.</summary>
/// <remarks>
/// Npgsql keeps a closed, enlisted connection for each data source and transaction, and hands it to the next <c>Open</c>. The application
/// and Mesh therefore share one physical connection, and the commit has one phase. Mesh's own pool never enlists.
/// </remarks>
/// <param name="outbox">Admits the messages, and gives them their IDs.</param>
/// <param name="findSource">Returns the application's data source; null if the container has none.</param>
/// <param name="clock">The clock of the inbox.</param>
internal sealed class ScopeSender(MeshOutbox outbox, Func<NpgsqlDataSource?> findSource, TimeProvider clock)
{
    private readonly ConcurrentDictionary<Transaction, bool> _sending = new();

    /// <summary>Whether the store is the test kit's, which needs no data source.</summary>
    public bool IsStoreInMemory => outbox.Messages.Store.Provider is MemoryStoreProvider;

    private NpgsqlDataSource Source => field ??= FindValidSource();

    /// <exception cref="InvalidOperationException">A send cannot join the transaction.</exception>
    public void ThrowIfCannotJoin(Transaction transaction)
    {
        _ = IsStoreInMemory ? null : Source;
        if (transaction.TransactionInformation.Status != TransactionStatus.Active)
        {
            throw Refuse("its transaction has ended, because it has timed out or an inner scope was not completed. Begin a new scope");
        }
    }

    /// <summary>Inserts the messages at once, without retries. If that fails, the transaction is rolled back.</summary>
    /// <param name="transaction">The transaction.</param>
    /// <param name="recorded">The messages.</param>
    /// <param name="createItems">Groups the messages for the inbox.</param>
    /// <param name="cancellationToken">Cancels the statements.</param>
    /// <returns>All items, and the result, which holds only if the transaction commits.</returns>
    public async Task<(InboxItem[] Items, SendResult Result)> SendAsync(
        Transaction transaction, List<PendingMessage> recorded, Func<List<PendingMessage>, InboxItem[]> createItems,
        CancellationToken cancellationToken)
    {
        if (!_sending.TryAdd(transaction, true))
        {
            throw Refuse("another send is running in its transaction. Await each send, or put all messages into one send");
        }

        try
        {
            recorded = recorded.ConvertAll(outbox.AddId);
            var items = createItems(recorded);
            var address = await outbox.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
            var stored = await InsertAsync(transaction, address, items, cancellationToken).ConfigureAwait(false);
            return (items, new(CommitOutcome.Committed) { Stored = Array.FindAll(items, item => stored.Contains(item.Id)) });
        }
        finally
        {
            _sending.TryRemove(transaction, out _);
        }
    }

    private static InvalidOperationException Refuse(string reason, Exception? cause = null) => new(
        $"Cannot send messages in a TransactionScope: {reason}. You can also send with db.Messages(), or replace the scope with "
        + "BeginTransaction and pass that transaction to IMeshOutbox. To send regardless of the transaction, use "
        + "TransactionScopeOption.Suppress.",
        cause);

    private NpgsqlDataSource FindValidSource()
    {
        if (!outbox.Messages.Store.Provider.SupportsApplicationTables)
        {
            throw Refuse("the node's store is not PostgreSQL. Configure the application's database as the store");
        }

        var source = findSource() ?? throw Refuse(
            "the container has no NpgsqlDataSource. Register one as a singleton, and open all connections of the scope from it, for "
            + "example with UseNpgsql(dataSource)");
        return PostgresEnlistedInbox.Validate(source) is { } error ? throw Refuse(error) : source;
    }

    private async Task<IReadOnlySet<Guid>> InsertAsync(
        Transaction transaction, OutboxAddress address, InboxItem[] items, CancellationToken cancellationToken)
    {
        try
        {
            await using var connection = await Source.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            connection.EnlistTransaction(transaction); // does nothing unless the scope lacks TransactionScopeAsyncFlowOption.Enabled
            return await PostgresEnlistedInbox.SendAsync(connection, address, items, clock.GetUtcNow(), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // PostgreSQL answers the COMMIT of a failed transaction with a silent rollback, which the scope would report as a success.
            transaction.Rollback(exception);
            if (exception is StoreRefusedException)
            {
                throw Refuse(exception.Message, exception.InnerException);
            }

            if (exception is DatabaseException { IsIdReused: true })
            {
                throw SenderStore.CreateIdReused();
            }

            throw;
        }
    }
}
