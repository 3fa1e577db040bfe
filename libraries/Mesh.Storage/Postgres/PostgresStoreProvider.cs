using Mesh.Storage.Queries;

namespace Mesh.Storage.Postgres;

/// <summary>A store in PostgreSQL.</summary>
/// <param name="chooseTarget">Called once, when the store is opened. The host's configuration and container are complete by then.</param>
internal sealed class PostgresStoreProvider(Func<PostgresTarget> chooseTarget) : IStoreProvider
{
    private readonly Lazy<PostgresTarget> _target = new(chooseTarget);
    private PostgresAccess? _access; // kept, so that a request for a password outlives an attempt to open the store

    public PostgresStoreProvider(string connectionString, PostgresAccess? access = null)
        : this(() => new(connectionString, access ?? PostgresAccess.None))
    {
    }

    /// <summary>May contain a password.</summary>
    public string ConnectionString => _target.Value.ConnectionString;

    public string DisplayName => "PostgreSQL";

    public object SharingKey => _target.Value;

    public bool SupportsApplicationTables => true;

    public TimeSpan? HealthCheckInterval => TimeSpan.FromSeconds(1);

    public StoreIdentity Identify() => new(StoreIdentity.ServerId);

    public IStateDatabase CreateDatabase(bool mustExist) =>
        new PostgresDatabase(ConnectionString, _access ??= _target.Value.Access.SharePasswords()) { MustExist = mustExist };

    public async IAsyncEnumerable<StoredItem> ScanAsync()
    {
        await using var connections = new PostgresConnections(ConnectionString, _target.Value.Access);
        await using var connection = await connections.ConnectAsync(CancellationToken.None).ConfigureAwait(false);
        var scan = new StoreScan(connection, $"select ({PostgresCollectionSchema.Exists})::integer", namesParameters: false);
        await foreach (var item in scan.ReadAsync().ConfigureAwait(false))
        {
            yield return item;
        }
    }
}

/// <summary>A database, and the way to connect to it.</summary>
internal sealed record PostgresTarget(string ConnectionString, PostgresAccess Access);
