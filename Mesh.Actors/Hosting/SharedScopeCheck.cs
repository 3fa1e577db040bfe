using Mesh.Capabilities;
using Mesh.Invoking;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>
/// Warns when an object that Mesh creates outside of any scope depends on a scoped service. Without scope validation, which is the default
/// in production, the container then gives one instance of that service to all requests.
/// </summary>
internal static class SharedScopeCheck
{
    /// <summary>Generic types can nest without end.</summary>
    private const int MaxTypes = 1_000;

    /// <param name="type">A class that is created from the root provider.</param>
    /// <param name="remedy">What the application can do instead.</param>
    /// <param name="provider">The root provider.</param>
    public static void Run(Type type, string remedy, IServiceProvider provider)
    {
        var registrations = provider.GetRequiredService<ServiceRegistrations>();
        var isCreatedByApplication = registrations.Find(type) is { Lifetime: ServiceLifetime.Singleton, ImplementationType: null };
        if (!isCreatedByApplication && FindScopedDependency(type, registrations, provider.GetRequiredService<KeyFeatures>()) is { } scoped)
        {
            provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh")
                .ScopedServiceShared(TypeNames.Of(scoped), TypeNames.Of(type), remedy);
        }
    }

    /// <summary>Searches the constructors of a class and of its transient dependencies. What factories resolve cannot be seen.</summary>
    private static Type? FindScopedDependency(Type type, ServiceRegistrations registrations, KeyFeatures features)
    {
        var visited = new HashSet<Type>();
        var pending = new Queue<Type>([type]);
        while (visited.Count < MaxTypes && pending.TryDequeue(out var current))
        {
            var dependencies = current.GetConstructors()
                .SelectMany(constructor => constructor.GetParameters())
                .Select(parameter => parameter.ParameterType)
                .Where(dependency => !features.Provides(dependency) && visited.Add(dependency));
            foreach (var dependency in dependencies)
            {
                switch (registrations.Find(dependency))
                {
                    case { Lifetime: ServiceLifetime.Scoped }:
                        return dependency;
                    case { Lifetime: ServiceLifetime.Transient, ImplementationType: { } implementation }:
                        pending.Enqueue(implementation);
                        break;
                }
            }
        }

        return null;
    }
}

/// <summary>Log events about dependency injection scopes: 2620 to 2629 of <c>docs/reference/log-events.md</c>.</summary>
internal static partial class ScopeLog
{
    [LoggerMessage(
        2620,
        LogLevel.Warning,
        "A scoped service is shared by all requests: {Dependency} is a dependency of {Owner}, which is created outside of any scope. {Remedy}")]
    public static partial void ScopedServiceShared(this ILogger log, string dependency, string owner, string remedy);
}
