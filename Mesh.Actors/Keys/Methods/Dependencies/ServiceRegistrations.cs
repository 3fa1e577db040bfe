using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>The application's registrations in the dependency injection container.</summary>
/// <param name="services">The host's collection, which is complete once the host is built.</param>
internal sealed class ServiceRegistrations(IServiceCollection services)
{
    private readonly ConcurrentDictionary<Type, bool> _resolvedActors = new();
    private readonly ConcurrentDictionary<Type, bool> _optionalTypes = new();

    /// <summary>Returns the registration that the container uses for a type; null if there is none.</summary>
    public ServiceDescriptor? Find(Type type) => services.LastOrDefault(service => service.ServiceType == type && !service.IsKeyedService);

    /// <summary>Returns the other types for which each scope creates an object of a class.</summary>
    public IEnumerable<Type> FindScopedAliases(Type implementation) => services
        .Where(service => service is { IsKeyedService: false, Lifetime: ServiceLifetime.Scoped } && service.ImplementationType == implementation)
        .Select(service => service.ServiceType)
        .Where(type => type != implementation);

    /// <summary>Returns the registration of a type, or else of its generic definition.</summary>
    public ServiceDescriptor? FindWithGeneric(Type type) => Find(type) ?? (type.IsConstructedGenericType ? Find(type.GetGenericTypeDefinition()) : null);

    /// <summary>Returns the registrations that supply a dependency: one, or for an <see cref="IEnumerable{T}"/> all of its elements.</summary>
    /// <param name="type">The type of the dependency.</param>
    /// <param name="key">The service key; null for none.</param>
    public IEnumerable<ServiceDescriptor> FindSuppliers(Type type, object? key)
    {
        if ((FindAll(type, key).LastOrDefault() ?? (key is null ? null : FindAll(type, KeyedService.AnyKey).LastOrDefault())) is { } single)
        {
            return [single];
        }

        return type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(IEnumerable<>) ? FindAll(type.GenericTypeArguments[0], key) : [];
    }

    /// <summary>Whether a type, or its generic definition, is registered as a singleton.</summary>
    public bool IsSingleton(Type type) => FindWithGeneric(type)?.Lifetime == ServiceLifetime.Singleton;

    /// <summary>Whether a class is registered in a way that only a decorator needs: by its type, and not as its own singleton.</summary>
    public bool HasInnerRegistration(Type type) => services.Any(service =>
        (service.IsKeyedService ? service.KeyedImplementationType : service.ImplementationType) == type
        && (service.ServiceType != type || service.Lifetime != ServiceLifetime.Singleton));

    /// <summary>Whether a registered class has a parameter of this type that it can do without.</summary>
    public bool IsTakenOptionally(Type type) => _optionalTypes.GetOrAdd(
        type,
        _ => services.Any(service => !service.IsKeyedService && service.ImplementationType is { } implementation && TakesOptionally(implementation, type)));

    /// <summary>Whether the keyed actors of a class come from the container. Decided at startup.</summary>
    public bool ResolvesActor(Type actor) => _resolvedActors.GetValueOrDefault(actor);

    public void SetResolvesActor(Type actor) => _resolvedActors[actor] = true;

    /// <summary>The registrations of the type itself come last, because the container prefers them to those of its generic definition.</summary>
    private IEnumerable<ServiceDescriptor> FindAll(Type type, object? key)
    {
        Type[] types = type.IsConstructedGenericType ? [type.GetGenericTypeDefinition(), type] : [type];
        return types.SelectMany(candidate => services.Where(service => service.ServiceType == candidate && Equals(service.ServiceKey, key)));
    }

    private static bool TakesOptionally(Type implementation, Type type)
    {
        var uses = implementation.GetConstructors()
            .Select(constructor => Array.Find(constructor.GetParameters(), parameter => parameter.ParameterType == type))
            .ToArray();
        return uses.Any(parameter => parameter is not null) && uses.Any(parameter => parameter is null or { HasDefaultValue: true });
    }
}
