using System.Data;

namespace Mesh;

/// <summary>
/// Stores messages and events in a transaction of your application (a transactional outbox), for ADO.NET and Dapper. <c>AddMesh</c> and
/// <c>AddMeshOutbox</c> register this interface as a singleton. This type is thread-safe.
/// </summary>
public interface IMeshOutbox
{
    /// <summary>Inserts messages in a transaction. Mesh delivers them if you commit the transaction, and never otherwise.</summary>
    /// <param name="transaction">An open <c>NpgsqlTransaction</c> in the PostgreSQL database that the node uses as its store.</param>
    /// <param name="write">A synchronous delegate that sends the messages and publishes the events.</param>
    /// <param name="cancellationToken">Cancels the statement.</param>
    /// <returns>An object that notifies the receivers after the commit.</returns>
    /// <exception cref="ArgumentException">The transaction is null or not an <c>NpgsqlTransaction</c>, or a message is invalid.</exception>
    /// <exception cref="InvalidOperationException">
    /// The transaction has ended, belongs to another database or lacks privileges, the node's store is not PostgreSQL, or the caller is a
    /// method of a stateful service and does not pass the transaction of <see cref="IMeshTransaction"/>.
    /// </exception>
    /// <exception cref="MeshException">A filter or a policy refuses a message, a mailbox is full, or the store is unreachable.</exception>
    ValueTask<IOutboxReceipt> WriteAsync(
        IDbTransaction transaction, Action<IOutgoingMessages> write, CancellationToken cancellationToken = default);
}

/// <summary>The messages that <see cref="IMeshOutbox"/> has inserted in a transaction.</summary>
public interface IOutboxReceipt
{
    /// <summary>
    /// Tells the receivers to check their mailboxes, and returns at once. Call this method after the commit. Without the call, Mesh finds
    /// the messages within seconds. A call after a rollback delivers nothing.
    /// </summary>
    void Notify();
}
