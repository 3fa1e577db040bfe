using System.Collections;
using System.Collections.Concurrent;
using System.Data.Common;
using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Mesh.Workflows;

/// <summary>
/// Finds the connection pool behind a service that a step receives: an <see cref="NpgsqlDataSource"/>, or a <c>DbContext</c> for
/// PostgreSQL that does not report its connections itself. Thread-safe.
/// </summary>
/// <param name="budget">The node's budget.</param>
/// <param name="observed">The contexts that report their connections.</param>
/// <param name="registered">The types of the container's services.</param>
internal sealed class ApplicationPools(ConnectionBudget budget, IEnumerable<ObservedContext> observed, IEnumerable<Type> registered)
{
    private const string ContextType = "Microsoft.EntityFrameworkCore.DbContext";

    private readonly ConcurrentDictionary<Type, Type?> _optionsTypes =
        new(observed.Select(context => KeyValuePair.Create(context.Type, (Type?)null)).Distinct());

    private readonly ConcurrentDictionary<string, UnobservedPool> _byConnectionString = new();
    private readonly UnobservedPool _unknown = UnobservedPool.CreateUnknown(budget.Clock);

    private readonly bool _hasPools = registered.Except(observed.Select(context => context.Type))
        .Any(type => type == typeof(NpgsqlDataSource) || FindContextBase(type) is not null);

    public ConnectionBudget Budget => budget;

    /// <summary>Returns a stand-in for the pool that a step may take from its services; null if the container has no such pool.</summary>
    public UnobservedPool? FindAny() => _hasPools ? GetUnknown() : null;

    /// <summary>Returns null for any other service.</summary>
    /// <param name="service">What the container has returned.</param>
    /// <param name="services">The scope from which the service has come.</param>
    public UnobservedPool? Find(object? service, IServiceProvider services) => service switch
    {
        null => null,
        NpgsqlDataSource source => GetPool(typeof(NpgsqlDataSource), source.ConnectionString),
        _ => _optionsTypes.GetOrAdd(service.GetType(), FindOptionsType) is { } options
            ? FindByOptions(service.GetType(), options, services)
            : null,
    };

    private static Type? FindContextBase(Type? type)
    {
        while (type is not null && type.FullName != ContextType)
        {
            type = type.BaseType;
        }

        return type;
    }

    private static Type? FindOptionsType(Type type) =>
        FindContextBase(type)?.Assembly.GetType($"{ContextType}Options`1")?.MakeGenericType(type);

    private static object? ReadProperty(object? owner, string name) =>
        owner?.GetType().GetProperties().FirstOrDefault(property => property.Name == name)?.GetValue(owner);

    /// <summary>
    /// Reads the options of a context in this scope, because they can differ for each tenant. It uses reflection, because this package does
    /// not reference EF Core. Asking the context itself would run its <c>OnConfiguring</c> earlier than the application expects.
    /// </summary>
    private UnobservedPool? FindByOptions(Type context, Type optionsType, IServiceProvider services)
    {
        try
        {
            var provider = (ReadProperty(services.GetService(optionsType), "Extensions") as IEnumerable)?.Cast<object>()
                .FirstOrDefault(extension => ReadProperty(ReadProperty(extension, "Info"), "IsDatabaseProvider") is true);
            if (provider is not null && provider.GetType().Name != "NpgsqlOptionsExtension")
            {
                return null;
            }

            var connectionString = provider is null ? null : ReadProperty(provider, "ConnectionString") as string
                ?? (ReadProperty(provider, "DataSource") as DbDataSource ?? services.GetService<NpgsqlDataSource>())?.ConnectionString;
            return connectionString is null ? GetUnknown() : GetPool(context, connectionString);
        }
        catch (Exception) // the application builds the options, and a step must not fail because Mesh reads them
        {
            return GetUnknown();
        }
    }

    private UnobservedPool GetUnknown()
    {
        budget.AssumeDefaultPool();
        return _unknown;
    }

    private UnobservedPool GetPool(Type source, string connectionString)
    {
        budget.AddOtherPool(source, () => new NpgsqlConnectionStringBuilder(connectionString).MaxPoolSize);

        // An application can have a data source for each tenant. One entry for each is as bounded as Npgsql's own pools.
        return _byConnectionString.GetOrAdd(connectionString, UnobservedPool.Create, budget.Clock);
    }
}
