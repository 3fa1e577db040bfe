using System.Reflection;
using Mesh.Keys;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>
/// Refuses an object that Mesh creates outside of any scope, if it depends on a scoped service. Without scope validation, which is the
/// default in production, the container would give one instance of that service to all requests.
/// </summary>
internal static class SharedScopeCheck
{
    /// <summary>Generic types can nest without end.</summary>
    private const int MaxTypes = 1_000;

    /// <param name="type">A class that is created from the root provider.</param>
    /// <param name="remedy">What the application can do instead.</param>
    /// <param name="provider">The root provider.</param>
    /// <exception cref="InvalidOperationException">The class is scoped, or depends on a scoped service.</exception>
    public static void Run(Type type, string remedy, IServiceProvider provider)
    {
        var scoped = provider.GetRequiredService<ServiceRegistrations>().Find(type) switch
        {
            { Lifetime: ServiceLifetime.Singleton, ImplementationType: null } => null, // the application calls the constructor
            { Lifetime: ServiceLifetime.Scoped } => type,
            _ => FindScopedDependency(type, provider),
        };
        if (scoped is not null)
        {
            throw new InvalidOperationException(
                $"{TypeNames.Of(type)} is created outside of any scope, but {TypeNames.Of(scoped)} is scoped, so all requests would share "
                + $"one instance. {remedy}");
        }
    }

    /// <summary>Searches the constructors of a class and of its transient dependencies. What factories resolve cannot be seen.</summary>
    private static Type? FindScopedDependency(Type type, IServiceProvider provider)
    {
        var (registrations, features) = (provider.GetRequiredService<ServiceRegistrations>(), provider.GetRequiredService<KeyFeatures>());
        var known = provider.GetService<IServiceProviderIsService>();
        var isFilter = !type.IsAssignableTo(typeof(KeyedActor)) && !type.IsAssignableTo(typeof(IServiceHandler));
        var visited = new HashSet<(Type Type, object? Key)>();
        var pending = new Queue<(Type Type, object? Key)>([(type, null)]);
        while (visited.Count < MaxTypes && pending.TryDequeue(out var current))
        {
            var constructor = current.Type.GetConstructors()
                .Where(candidate => candidate.GetParameters().All(IsAvailable))
                .MaxBy(candidate => (candidate.IsDefined(typeof(ActivatorUtilitiesConstructorAttribute)), candidate.GetParameters().Length));
            var suppliers = (constructor?.GetParameters() ?? [])
                .Where(parameter => (isFilter && current.Type == type) || !features.Provides(parameter))
                .Select(parameter => (Type: parameter.ParameterType, Key: FindKey(parameter, current.Key)))
                .Where(visited.Add)
                .SelectMany(dependency => registrations.FindSuppliers(dependency.Type, dependency.Key), (dependency, supplier) => (dependency, supplier));
            foreach (var (dependency, supplier) in suppliers)
            {
                if (supplier.Lifetime == ServiceLifetime.Scoped)
                {
                    return dependency.Type;
                }

                var implementation = supplier.IsKeyedService ? supplier.KeyedImplementationType : supplier.ImplementationType;
                if (supplier.Lifetime == ServiceLifetime.Transient && implementation is { IsGenericTypeDefinition: false })
                {
                    pending.Enqueue((implementation, dependency.Key));
                }
            }
        }

        return null;

        bool IsAvailable(ParameterInfo parameter) => parameter.HasDefaultValue || IsKeyed(parameter)
            || features.Provides(parameter.ParameterType) || known?.IsService(parameter.ParameterType) != false;

        static bool IsKeyed(ParameterInfo parameter) => parameter.IsDefined(typeof(FromKeyedServicesAttribute));
    }

    private static object? FindKey(ParameterInfo parameter, object? ownerKey)
    {
        var keyed = parameter.GetCustomAttribute<FromKeyedServicesAttribute>();
        return keyed?.LookupMode == ServiceKeyLookupMode.InheritKey ? ownerKey : keyed?.Key;
    }
}
