using Mesh.Keys;
using Mesh.Storage;
using Mesh.Storage.Postgres;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>What <c>UsePostgres</c> has received besides a connection string. It has a data source or a password provider, or neither.</summary>
internal sealed record PostgresRegistration
{
    /// <summary>
    /// The value of <c>mesh.state.postgres</c> that stands for the data source. The deployment's configuration can override it like any other.
    /// </summary>
    public const string DataSourcePlaceholder = "Host=NpgsqlDataSource";

    /// <summary>The value that stands for a connection string of null. No node connects to this host.</summary>
    public const string MissingPlaceholder = "Host=MissingConnectionString";

    public Func<IServiceProvider, NpgsqlDataSource>? GetDataSource { get; init; }

    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; init; }

    /// <summary>Returns the value of an environment variable.</summary>
    public Func<string, string?> GetVariable { get; init; } = Environment.GetEnvironmentVariable;

    /// <summary>Adds the data source or the password provider to a store, unless the deployment has chosen another store.</summary>
    /// <exception cref="MeshConfigurationException">There is no data source.</exception>
    public StateOptions ApplyTo(StateOptions state, IServiceProvider services)
    {
        if (state.Provider is not PostgresStoreProvider postgres)
        {
            return state;
        }

        var isTest = services.GetService<NodeSubstitutes>() is not null;
        var access = new PostgresAccess { PasswordProvider = PasswordProvider, IsForTest = isTest };
        if (GetDataSource is not null && postgres.ConnectionString == DataSourcePlaceholder)
        {
            access = new PostgresAccess
            {
                IsForTest = isTest,
                DataSource = GetDataSource(services) ?? throw new MeshConfigurationException(
                    ["The function that was passed to UsePostgres or UsePostgresCluster returned null. It must return an NpgsqlDataSource."]),
            };
        }

        var testDatabase = services.GetService<TestDatabase>();
        return new(new PostgresStoreProvider(ChooseTarget));

        PostgresTarget ChooseTarget()
        {
            var configured = new PostgresTarget(postgres.ConnectionString, access);
            var target = testDatabase?.Choose(configured, services) ?? configured;
            if (target.ConnectionString == MissingPlaceholder)
            {
                throw new StoreRefusedException(
                    "The connection string that was passed to UsePostgres or UsePostgresCluster is null. Configure a connection string "
                    + "such as \"Host=db;Database=shop;Username=shop\".");
            }

            testDatabase?.ThrowIfOfDeveloper(target, services.GetRequiredService<IConfiguration>());
            LogIgnoredVariables(target, services);
            return target;
        }
    }

    private void LogIgnoredVariables(PostgresTarget target, IServiceProvider services)
    {
        var given = target.Access.DataSource?.ConnectionString ?? target.ConnectionString;
        foreach (var (variable, why) in PostgresVariables.FindIgnored(given, GetVariable))
        {
            services.GetService<ILoggerFactory>()?.CreateLogger("Mesh").SettingHasNoEffect($"the environment variable {variable}", why);
        }
    }
}
