using Mesh.Configuration;
using Mesh.Hosting;
using Npgsql;

namespace Mesh;

/// <content>Where the state of typed services is stored.</content>
public sealed partial class MeshBuilder
{
    private const string StateKey = "mesh.state.postgres";

    /// <summary>What the last call of <c>UsePostgres</c> has supplied besides a connection string; null for nothing.</summary>
    internal PostgresRegistration? Postgres { get; private set; }

    /// <summary>
    /// Stores the <see cref="IState{T}"/> of typed services in PostgreSQL, so that the state survives the loss of a node. A node creates
    /// the tables when it starts.
    /// </summary>
    /// <param name="connectionString">
    /// An Npgsql connection string, such as <c>Host=db;Database=shop;Username=shop;Password=…</c>, or a <c>postgresql://</c> URL.
    /// <c>mesh.state.postgres</c> in the deployment's configuration overrides this value. A null value fails only when the node starts,
    /// so build tools need none.
    /// </param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgres(string connectionString) => SetPostgres(StateKey, connectionString, registration: null);

    /// <summary>Stores the state of typed services in PostgreSQL, with a password that changes, such as a token of RDS IAM or Entra ID.</summary>
    /// <param name="connectionString">A connection string or URL without a password. <c>mesh.state.postgres</c> overrides it.</param>
    /// <param name="passwordProvider">
    /// Returns the current password. Mesh calls it for each new connection, unless the connection string has a <c>Password</c> or a
    /// <c>Passfile</c>. If it throws, the connection is retried. A call may take up to a minute, whatever the connection's
    /// <c>Timeout</c> is. If a call takes two seconds or more, Mesh reuses its password for 30 seconds.
    /// </param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgres(string connectionString, Func<CancellationToken, ValueTask<string>> passwordProvider)
    {
        ArgumentNullException.ThrowIfNull(passwordProvider);

        return SetPostgres(StateKey, connectionString, new() { PasswordProvider = passwordProvider });
    }

    /// <summary>Stores the state of typed services in PostgreSQL, through a data source of the application.</summary>
    /// <param name="dataSource">
    /// Opens the connections, unless the deployment sets <c>mesh.state.postgres</c>. Mesh does not dispose it. It must not use
    /// automatic preparation.
    /// </param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgres(NpgsqlDataSource dataSource)
    {
        ArgumentNullException.ThrowIfNull(dataSource);

        return UsePostgres(_ => dataSource);
    }

    /// <summary>Stores the state of typed services in PostgreSQL, through a data source from the container, such as that of Aspire.</summary>
    /// <param name="getDataSource">Returns the data source, once at startup. See <see cref="UsePostgres(NpgsqlDataSource)"/>.</param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgres(Func<IServiceProvider, NpgsqlDataSource> getDataSource)
    {
        ArgumentNullException.ThrowIfNull(getDataSource);

        return SetPostgres(StateKey, PostgresRegistration.DataSourcePlaceholder, new() { GetDataSource = getDataSource });
    }

    /// <summary>
    /// Runs the node in replica mode. Nodes that use the same PostgreSQL database find each other there and form a cluster, without seeds,
    /// fixed names or certificate files. The database also stores the <see cref="IState{T}"/> of typed services.
    /// </summary>
    /// <param name="connectionString">
    /// An Npgsql connection string, such as <c>Host=db;Database=shop;Username=shop;Password=…</c>, or a <c>postgresql://</c> URL.
    /// <c>mesh.cluster.postgres</c> in the deployment's configuration overrides this value. A null value fails only when the node starts,
    /// so build tools need none.
    /// </param>
    /// <remarks>In replica mode, reads of stored state need the database, and every service with strict affinity must store its state.</remarks>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgresCluster(string connectionString) =>
        SetPostgres(ClusterOptionsReader.Postgres, connectionString, registration: null);

    /// <summary>Runs the node in replica mode, with a password that changes. See <see cref="UsePostgresCluster(string)"/>.</summary>
    /// <param name="connectionString">A connection string or URL without a password. <c>mesh.cluster.postgres</c> overrides it.</param>
    /// <param name="passwordProvider">See <see cref="UsePostgres(string, Func{CancellationToken, ValueTask{string}})"/>.</param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgresCluster(string connectionString, Func<CancellationToken, ValueTask<string>> passwordProvider)
    {
        ArgumentNullException.ThrowIfNull(passwordProvider);
        return SetPostgres(ClusterOptionsReader.Postgres, connectionString, new() { PasswordProvider = passwordProvider });
    }

    /// <summary>Runs the node in replica mode, with a data source from the container. See <see cref="UsePostgresCluster(string)"/>.</summary>
    /// <param name="getDataSource">Returns the data source, once at startup. See <see cref="UsePostgres(NpgsqlDataSource)"/>.</param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder UsePostgresCluster(Func<IServiceProvider, NpgsqlDataSource> getDataSource)
    {
        ArgumentNullException.ThrowIfNull(getDataSource);
        return SetPostgres(ClusterOptionsReader.Postgres, PostgresRegistration.DataSourcePlaceholder, new() { GetDataSource = getDataSource });
    }

    private MeshBuilder SetPostgres(string key, string? connectionString, PostgresRegistration? registration)
    {
        Set(key, connectionString ?? PostgresRegistration.MissingPlaceholder);
        Postgres = registration;
        return this;
    }
}
