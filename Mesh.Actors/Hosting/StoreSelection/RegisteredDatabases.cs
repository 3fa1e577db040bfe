using Mesh.Storage.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Hosting;

/// <summary>Finds the PostgreSQL databases of the EF Core contexts and the data source in a test's container.</summary>
/// <remarks>The class reads EF Core's options by reflection, because an application can use EF Core without Mesh's package.</remarks>
internal static class RegisteredDatabases
{
    private static readonly PostgresAccess Access = new() { IsForTest = true };

    public static IEnumerable<RegisteredDatabase> Find(TestOverrides test, IServiceProvider services) => test.Registrations
        .Select(registration => registration.ServiceType)
        .Where(type => type == typeof(NpgsqlDataSource) || type is { Name: "DbContextOptions`1", IsConstructedGenericType: true })
        .Distinct()
        .Select(type => TryResolve(services, type) is { } target ? new RegisteredDatabase(type, target, IsReplaced(test, type)) : null)
        .OfType<RegisteredDatabase>();

    /// <summary>Whether the test has replaced a service, or all configurations of a context. An addition may keep the database.</summary>
    private static bool IsReplaced(TestOverrides test, Type type)
    {
        var configurations = test.Registrations
            .Where(registration => registration.ServiceType.Name == "IDbContextOptionsConfiguration`1"
                && registration.ServiceType.GenericTypeArguments.SequenceEqual(type.GenericTypeArguments))
            .ToArray();
        var effective = test.Registrations.LastOrDefault(registration => registration.ServiceType == type && !registration.IsKeyedService);
        return (effective is not null && test.HasAdded(effective)) || (configurations.Length > 0 && configurations.All(test.HasAdded));
    }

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

/// <summary>The database of a context's options or of a data source.</summary>
internal sealed record RegisteredDatabase(Type Service, PostgresTarget Target, bool IsFromTest);
