using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// Answers whether a key's state in memory is current. With seeds, the node's lease decides (<see cref="LeaseAuthority"/>). With
/// <c>mesh.cluster.postgres</c>, only the database decides (<see cref="DatabaseAuthority"/>). Thread-safe.
/// </summary>
internal interface IStateAuthority
{
    /// <summary>Returns whether a key's row has the given claim and version.</summary>
    /// <exception cref="StoreUnavailableException">The store gave no reliable answer in time.</exception>
    Task<bool> IsCurrentAsync(KeyVersion version, CancellationToken cancellationToken);

    /// <summary>Reads a key's row without claiming it.</summary>
    /// <exception cref="StoreUnavailableException">The store gave no reliable answer in time.</exception>
    Task<StoredState> ReadAsync(DurableKey key, CancellationToken cancellationToken);

    /// <summary>Runs a query.</summary>
    /// <exception cref="StoreUnavailableException">The store gave no reliable answer in time.</exception>
    Task<T> QueryAsync<T>(Func<Task<T>> query, CancellationToken cancellationToken);
}
