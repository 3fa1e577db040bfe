namespace Mesh.Storage.Postgres;

/// <summary>A store in PostgreSQL.</summary>
/// <param name="connectionString">The connection string of Npgsql.</param>
/// <param name="access">The application's data source or password provider; null for none.</param>
internal sealed class PostgresStoreProvider(string connectionString, PostgresAccess? access = null) : IStoreProvider
{
    /// <summary>May contain a password.</summary>
    public string ConnectionString => connectionString;

    /// <inheritdoc/>
    public string DisplayName => "PostgreSQL";

    /// <inheritdoc/>
    public object SharingKey => (connectionString, access);

    /// <inheritdoc/>
    public bool SupportsApplicationTables => true;

    /// <inheritdoc/>
    public TimeSpan? HealthCheckInterval => TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    public StoreIdentity Identify() => new(StoreIdentity.ServerId);

    /// <inheritdoc/>
    public IStateDatabase CreateDatabase(bool mustExist) => new PostgresDatabase(connectionString, access) { MustExist = mustExist };
}
