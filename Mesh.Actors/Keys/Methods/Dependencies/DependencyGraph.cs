using System.Reflection;
using Mesh.TypedServices;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Keys;

/// <summary>Finds what the dependencies of a service take from the request, as far as their constructors show it.</summary>
/// <remarks>
/// This decides whether a service has state, so it runs before the container is built. What factories resolve, and the implementations of
/// interfaces that are registered later, can't be seen.
/// </remarks>
internal static class DependencyGraph
{
    /// <summary>The maximum number of types to visit, because generic types can nest indefinitely.</summary>
    private const int MaxTypes = 1_000;

    /// <summary>Returns the parameters of types such as <see cref="IState{T}"/> that the direct and indirect dependencies have.</summary>
    /// <param name="constructor">The service's constructor.</param>
    /// <param name="registrations">The container's registrations so far; null for none.</param>
    /// <param name="features">The features that provide such parameters.</param>
    public static IReadOnlyList<ParameterInfo> FindRequestParameters(
        ConstructorInfo constructor, ServiceRegistrations? registrations, KeyFeatures features)
    {
        var found = new List<ParameterInfo>();
        var visited = new HashSet<Type>();
        var pending = new Queue<ConstructorInfo>([constructor]);
        while (visited.Count < MaxTypes && pending.TryDequeue(out var current))
        {
            var required = current.GetParameters().Where(parameter => IsRequired(parameter) && (current == constructor || !IsNullable(parameter)));
            foreach (var parameter in required)
            {
                var type = parameter.ParameterType;
                if (features.Provides(type))
                {
                    found.Add(parameter);
                }
                else if (visited.Add(type) && FindConstructor(type, registrations?.Find(type)) is { } next)
                {
                    pending.Enqueue(next);
                }
            }
        }

        return found;
    }

    private static bool IsRequired(ParameterInfo parameter) =>
        !parameter.HasDefaultValue && !parameter.IsDefined(typeof(FromKeyedServicesAttribute), inherit: false);

    /// <summary>
    /// Whether a parameter is nullable. A factory that is registered after <c>AddMesh</c> may pass null for such a parameter.
    /// </summary>
    private static bool IsNullable(ParameterInfo parameter) => new NullabilityInfoContext().Create(parameter).WriteState == NullabilityState.Nullable;

    private static ConstructorInfo? FindConstructor(Type type, ServiceDescriptor? registration)
    {
        var implementation = registration is null ? type : registration.ImplementationType;
        if (implementation is null
            || registration?.Lifetime == ServiceLifetime.Singleton
            || implementation.IsAbstract
            || JsonMembers.IsOfFramework(implementation))
        {
            return null;
        }

        return implementation.GetConstructors() is [var only] ? only : null;
    }
}
