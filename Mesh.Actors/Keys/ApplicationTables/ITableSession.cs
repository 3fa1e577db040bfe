using System.Data.Common;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// The application's access to its tables in one call: a data source or a <c>DbContext</c>. It lives in the call's scope.
/// </summary>
internal interface ITableSession
{
    /// <summary>Whether there are changes that <see cref="SaveAsync"/> would write.</summary>
    bool HasChanges => false;

    /// <summary>Opens the connection, which stays open until the scope is disposed of.</summary>
    ValueTask<DbConnection> OpenAsync(CancellationToken cancellationToken);

    /// <summary>Called when the transaction has begun.</summary>
    ValueTask UseAsync(DbTransaction transaction, CancellationToken cancellationToken) => default;

    /// <inheritdoc cref="ISendGuard.OnSending"/>
    void OnSending(DurableKey to, StoredCall call)
    {
    }

    /// <summary>Writes the remaining changes, after the method has returned.</summary>
    ValueTask SaveAsync(CancellationToken cancellationToken) => default;

    /// <summary>Called before the scope is disposed of.</summary>
    /// <param name="outcome">The outcome of the key's commit; null if there was no commit.</param>
    ValueTask OnEndedAsync(CommitOutcome? outcome) => default;
}
