using Mesh.Storage.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>Finds the PostgreSQL databases of the EF Core contexts and the data source in a test's container.</summary>
/// <remarks>The class reads EF Core's options by reflection, because an application can use EF Core without Mesh's package.</remarks>
internal static class RegisteredDatabases
{
    private static readonly PostgresAccess Access = new() { IsForTest = true };

    public static IEnumerable<PostgresTarget> Find(IServiceCollection registrations, IServiceProvider services) => registrations
        .Select(registration => registration.ServiceType)
        .Where(type => type == typeof(NpgsqlDataSource) || type is { Name: "DbContextOptions`1", IsConstructedGenericType: true })
        .Distinct()
        .Select(type => TryResolve(services, type))
        .OfType<PostgresTarget>();

    private static PostgresTarget? TryResolve(IServiceProvider services, Type type)
    {
        try
        {
            using var scope = services.CreateScope();
            var service = scope.ServiceProvider.GetService(type);
            var npgsql = (Read(service, "Extensions") as IEnumerable<object>)
                ?.FirstOrDefault(extension => extension.GetType().Name == "NpgsqlOptionsExtension");
            return (Read(npgsql, "DataSource") ?? Read(npgsql, "Connection") ?? Read(npgsql, "ConnectionString") ?? service) switch
            {
                NpgsqlDataSource source => new(PostgresRegistration.DataSourcePlaceholder, Access with { DataSource = source }),
                NpgsqlConnection connection => new(connection.ConnectionString, Access),
                string connectionString => new(connectionString, Access),
                _ => null,
            };
        }
        catch (Exception) // the registration may need a request, for example to choose a tenant's database
        {
            return null;
        }
    }

    private static object? Read(object? target, string property) => target?.GetType().GetProperty(property)?.GetValue(target);
}
