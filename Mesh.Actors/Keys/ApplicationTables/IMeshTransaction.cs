using System.Data.Common;

namespace Mesh;

/// <summary>
/// Lets a service write the application's tables with ADO.NET or Dapper, in the same transaction as the key's state, messages and reply.
/// Take it in the service's constructor.
/// </summary>
/// <remarks>
/// The connection comes from the <c>NpgsqlDataSource</c> in the container, or from the service's <c>IMeshDb</c> if it takes one. The
/// connection must lead to the PostgreSQL database that stores Mesh's state.
/// </remarks>
public interface IMeshTransaction
{
    /// <summary>Returns the method's transaction, and begins it on the first call. Mesh commits it after the method has returned.</summary>
    /// <remarks>
    /// Do not commit, roll back or dispose of the transaction or its connection. To roll back, throw an exception. Once the transaction has
    /// begun, the method cannot call other services, but it can send messages.
    /// </remarks>
    /// <param name="cancellationToken">Cancels the wait for a connection.</param>
    /// <returns>An <c>NpgsqlTransaction</c> with the isolation level read committed.</returns>
    /// <exception cref="InvalidOperationException">
    /// The method is read-only or a hook, the request has ended, a <c>TransactionScope</c> is active, or the connection leads to another
    /// database.
    /// </exception>
    ValueTask<DbTransaction> GetAsync(CancellationToken cancellationToken = default);
}
