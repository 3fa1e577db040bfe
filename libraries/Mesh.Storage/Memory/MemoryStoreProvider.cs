namespace Mesh.Storage.Memory;

/// <summary>A store in the memory of a test. The nodes of the test treat it like a database server.</summary>
/// <param name="database">The database, whose calls must complete synchronously.</param>
internal sealed class MemoryStoreProvider(IStateDatabase database) : IStoreProvider
{
    /// <inheritdoc/>
    public string DisplayName => "in memory";

    /// <inheritdoc/>
    public object SharingKey => database;

    /// <inheritdoc/>
    public bool CompletesSynchronously => true;

    /// <inheritdoc/>
    public TimeSpan? HealthCheckInterval => null;

    /// <inheritdoc/>
    public StoreIdentity Identify() => new(StoreIdentity.ServerId);

    /// <inheritdoc/>
    public IStateDatabase CreateDatabase(bool mustExist) => database;

    /// <inheritdoc/>
    public IAsyncEnumerable<StoredItem> ScanAsync() => throw new StoreRefusedException("the store is in memory.");
}
