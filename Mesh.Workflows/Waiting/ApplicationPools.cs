using System.Collections;
using System.Collections.Concurrent;
using System.Data.Common;
using Mesh.Persistence;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Workflows;

/// <summary>
/// Finds the connection pool behind a service that a step receives: an <see cref="NpgsqlDataSource"/>, or a <c>DbContext</c> for
/// PostgreSQL that does not report its connections itself. Thread-safe.
/// </summary>
internal sealed class ApplicationPools(ConnectionBudget budget, IEnumerable<ObservedContext> observed)
{
    private const string ContextType = "Microsoft.EntityFrameworkCore.DbContext";

    private readonly ConcurrentDictionary<Type, UnobservedPool?> _byType =
        new(observed.Select(context => KeyValuePair.Create(context.Type, (UnobservedPool?)null)).Distinct());

    private readonly ConcurrentDictionary<string, UnobservedPool> _byConnectionString = new();

    public ConnectionBudget Budget => budget;

    /// <summary>Returns null for any other service.</summary>
    /// <param name="service">What the container has returned.</param>
    /// <param name="services">The scope from which the service has come.</param>
    public UnobservedPool? Find(object? service, IServiceProvider services) => service switch
    {
        null => null,
        NpgsqlDataSource source => GetPool(typeof(NpgsqlDataSource), source.ConnectionString),
        _ => _byType.GetOrAdd(
            service.GetType(),
            static (type, state) => FindConnectionString(type, state.Services) is { } text ? state.Pools.GetPool(type, text) : null,
            (Pools: this, Services: services)),
    };

    /// <summary>
    /// Reads the registered options of a context, by reflection because this package does not reference EF Core. Asking the context itself
    /// would run its <c>OnConfiguring</c> earlier than the application expects.
    /// </summary>
    private static string? FindConnectionString(Type type, IServiceProvider services)
    {
        var context = type;
        while (context is not null && context.FullName != ContextType)
        {
            context = context.BaseType;
        }

        if (context?.Assembly.GetType($"{ContextType}Options`1") is not { } optionsType)
        {
            return null;
        }

        try
        {
            return ReadOptions(services.GetService(optionsType.MakeGenericType(type)), services);
        }
        catch (Exception) // the application builds the options, and a step must not fail because Mesh reads them
        {
            return null;
        }
    }

    private static string? ReadOptions(object? options, IServiceProvider services)
    {
        var extensions = ReadProperty(options, "Extensions") as IEnumerable;
        if (extensions?.Cast<object>().FirstOrDefault(extension => extension.GetType().Name == "NpgsqlOptionsExtension") is not { } npgsql)
        {
            return null;
        }

        return ReadProperty(npgsql, "ConnectionString") as string
            ?? (ReadProperty(npgsql, "DataSource") as DbDataSource ?? services.GetService<NpgsqlDataSource>())?.ConnectionString;
    }

    private static object? ReadProperty(object? owner, string name) =>
        owner?.GetType().GetProperties().FirstOrDefault(property => property.Name == name)?.GetValue(owner);

    private UnobservedPool GetPool(Type source, string connectionString)
    {
        budget.AddPool(source, () => new NpgsqlConnectionStringBuilder(connectionString).MaxPoolSize);

        // An application can have a data source for each tenant. One entry for each is as bounded as Npgsql's own pools.
        return _byConnectionString.GetOrAdd(connectionString, static (text, clock) => UnobservedPool.Create(new(text), clock), budget.Clock);
    }
}
