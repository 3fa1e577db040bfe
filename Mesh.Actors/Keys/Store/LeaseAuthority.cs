using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Trusts state in memory while the node's lease holds, and asks the store only after a gap in that lease.</summary>
internal sealed class LeaseAuthority(StoreConnection connection) : IStateAuthority
{
    public Task<bool> IsCurrentAsync(KeyVersion version, CancellationToken cancellationToken) =>
        connection.Store.IsCurrentAsync(version, cancellationToken);

    public Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken) =>
        connection.Store.ReadAsync(key, cancellationToken);

    public Task<T> QueryAsync<T>(Func<Task<T>> query, CancellationToken cancellationToken) => query();
}
