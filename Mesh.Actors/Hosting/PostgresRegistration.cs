using Mesh.Storage.Postgres;
using Mesh.TypedServices;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>What <c>UsePostgres</c> has received besides a connection string. At most one member is set.</summary>
internal sealed record PostgresRegistration
{
    /// <summary>
    /// The value of <c>mesh.state.postgres</c> that stands for the data source. The deployment's configuration can override it like any other.
    /// </summary>
    public const string DataSourcePlaceholder = "Host=NpgsqlDataSource";

    public Func<IServiceProvider, NpgsqlDataSource>? GetDataSource { get; init; }

    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; init; }

    /// <summary>Adds the data source or the password provider to a store, unless the deployment has chosen another store.</summary>
    /// <exception cref="MeshConfigurationException">There is no data source.</exception>
    public StateOptions ApplyTo(StateOptions state, IServiceProvider services)
    {
        if (state.Provider is not PostgresStoreProvider postgres)
        {
            return state;
        }

        var access = new PostgresAccess { PasswordProvider = PasswordProvider };
        if (GetDataSource is not null && postgres.ConnectionString == DataSourcePlaceholder)
        {
            access = new PostgresAccess
            {
                DataSource = GetDataSource(services) ?? throw new MeshConfigurationException(
                    ["The function that was passed to UsePostgres returned null. It must return an NpgsqlDataSource."]),
            };
        }

        return new(new PostgresStoreProvider(postgres.ConnectionString, access));
    }
}
