using Mesh.Storage;
using Mesh.Transport;

namespace Mesh.Keys;

/// <summary>Replaces a database when it is opened. The fault suite registers a decorator to make the database deliberately wrong.</summary>
internal delegate IStateDatabase DatabaseDecorator(IStateDatabase database);

/// <summary>A store that all nodes of this process share. It stays open while at least one node uses it. Thread-safe.</summary>
internal sealed class SharedStore
{
    private static readonly SemaphoreSlim Gate = new(1, 1);
    private static readonly Dictionary<object, SharedStore> OpenStores = [];

    private readonly object _key;
    private int _users;

    private SharedStore(object key, StateStore store) => (_key, Store) = (key, store);

    public StateStore Store { get; }

    /// <summary>Wraps an open store that only one node uses.</summary>
    public static SharedStore CreateExclusive(StateStore store) => new(key: store, store) { _users = 1 };

    /// <summary>Opens a store, or joins the nodes that have it open.</summary>
    /// <param name="provider">The store.</param>
    /// <param name="mustExist">Whether to refuse a store that no node of Mesh 2 has used, instead of creating or upgrading it.</param>
    /// <param name="decorator">Replaces the database; null outside of the fault suite.</param>
    /// <param name="dueClock">The clock by which the node sets due times. Nodes that share a store have the same date.</param>
    /// <param name="cancellationToken">Ends the attempts to reach the store.</param>
    /// <exception cref="StoreRefusedException">The store cannot be used.</exception>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    /// <exception cref="OperationCanceledException">Another node of this process is still opening a store.</exception>
    public static async Task<SharedStore> JoinAsync(
        IStoreProvider provider, bool mustExist, DatabaseDecorator? decorator, TimeProvider dueClock, CancellationToken cancellationToken)
    {
        var key = provider.SharingKey;
        await Gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (!OpenStores.TryGetValue(key, out var shared))
            {
                var database = provider.CreateDatabase(mustExist);
                var options = new StoreOptions { Together = PostponedWrites.Run, DueClock = dueClock };
                var store = await StateStore.OpenAsync(decorator?.Invoke(database) ?? database, options, cancellationToken).ConfigureAwait(false);
                OpenStores[key] = shared = new(key, store);
            }

            shared._users++;
            return shared;
        }
        finally
        {
            Gate.Release();
        }
    }

    /// <summary>Closes the store if no other node uses it.</summary>
    public async Task LeaveAsync()
    {
        await Gate.WaitAsync().ConfigureAwait(false);
        try
        {
            if (--_users == 0)
            {
                OpenStores.Remove(_key);
                await Store.DisposeAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            Gate.Release();
        }
    }
}
