namespace Mesh.Storage;

/// <summary>
/// A configured store. Describes the differences between kinds of stores that <see cref="IStateDatabase"/> does not cover.
/// </summary>
internal interface IStoreProvider
{
    /// <summary>Names the store in logs and command output. Contains no password.</summary>
    string DisplayName { get; }

    /// <summary>Nodes of one process whose providers have equal keys share one open database.</summary>
    object SharingKey { get; }

    /// <summary>Whether only processes of this machine can use the store.</summary>
    bool IsLocal => false;

    /// <summary>Whether the database has <see cref="IStateDatabase.ApplicationTables"/>.</summary>
    bool SupportsApplicationTables => false;

    /// <summary>Whether nodes are using the store. False if the provider cannot tell.</summary>
    bool IsInUse => false;

    /// <summary>
    /// Whether calls of the database complete synchronously. Requests then resume on the calling thread, and the store runs on the node's
    /// clock, which may be virtual.
    /// </summary>
    bool CompletesSynchronously => false;

    /// <summary>How long the first attempt to open the store may take before the node reports that it is waiting.</summary>
    TimeSpan FirstOpenTimeout => TimeSpan.FromSeconds(2);

    /// <summary>How often a node checks that the store accepts writes; null for a store that cannot fail.</summary>
    TimeSpan? HealthCheckInterval { get; }

    /// <summary>Returns the id by which nodes recognize that they have the same store. Does not wait for a database server.</summary>
    /// <exception cref="StoreRefusedException">This process cannot use the store.</exception>
    StoreIdentity Identify();

    /// <summary>Creates the database, which is not open yet.</summary>
    /// <param name="mustExist">Whether to refuse a store that no node of Mesh 2 has used, instead of creating or upgrading it.</param>
    /// <exception cref="StoreRefusedException">The settings are invalid, or the store does not exist.</exception>
    IStateDatabase CreateDatabase(bool mustExist);

    /// <summary>
    /// Reads the keys, messages and entries of a store of any release, without their stored replies. Changes nothing, and does not disturb
    /// the nodes that use the store. The result is not a snapshot.
    /// </summary>
    /// <exception cref="StoreRefusedException">The settings are invalid, or the store does not exist.</exception>
    IAsyncEnumerable<StoredItem> ScanAsync();
}
