using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>What an application supplies in code in order to connect. A data source excludes a password provider.</summary>
internal sealed record PostgresAccess
{
    private const int MaxSharedConnections = 11;

    /// <summary>The connection string has everything.</summary>
    public static PostgresAccess None { get; } = new();

    /// <summary>Opens all connections, in place of the connection string. The application owns it.</summary>
    public NpgsqlDataSource? DataSource { get; init; }

    /// <summary>Returns the password for each new connection.</summary>
    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; init; }

    /// <summary>Calls <see cref="PasswordProvider"/>; null without a provider, or before <see cref="SharePasswords"/>.</summary>
    public PasswordRequests? Passwords { get; init; }

    /// <summary>Whether the node belongs to a test, so that emptied tables are no sign of lost data or of a restore in progress.</summary>
    public bool IsForTest { get; init; }

    /// <summary>Returns an access whose connections all share the calls of the password provider.</summary>
    public PostgresAccess SharePasswords() =>
        PasswordProvider is null || Passwords is not null ? this : this with { Passwords = new(PasswordProvider, TimeProvider.System) };

    /// <summary>Returns the number of connections for requests. With the reserved connection, Mesh takes half of a shared pool.</summary>
    public int GetPoolSize(NpgsqlConnectionStringBuilder settings) => DataSource is null
        ? settings.MaxPoolSize
        : Math.Clamp((new NpgsqlConnectionStringBuilder(DataSource.ConnectionString).MaxPoolSize / 2) - 1, 1, MaxSharedConnections);

    /// <summary>Returns the settings that Mesh's connections have.</summary>
    /// <exception cref="StoreRefusedException">The data source has a setting that Mesh cannot work with.</exception>
    public string GetConnectionString(string configured)
    {
        if (DataSource is null)
        {
            return configured;
        }

        // Mesh turns this off in its own pools: see PostgresConnectionString.
        var settings = new NpgsqlConnectionStringBuilder(DataSource.ConnectionString);
        if (settings.MaxAutoPrepare > 0)
        {
            throw new StoreRefusedException(
                "Mesh cannot use the NpgsqlDataSource, because it has Max Auto Prepare turned on. "
                + "Turn it off, or give Mesh a separate data source.");
        }

        return DataSource.ConnectionString;
    }
}
