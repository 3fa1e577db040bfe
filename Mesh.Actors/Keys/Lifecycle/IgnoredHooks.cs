using System.Reflection;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Finds methods that look like activation hooks, but never run.</summary>
/// <remarks>The methods of <see cref="IKeyLifecycle"/> have default implementations, so the compiler accepts any other signature.</remarks>
internal static class IgnoredHooks
{
    private const BindingFlags AllMethods = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Hook[] Hooks =
    [
        new(
            nameof(IKeyLifecycle.OnActivatedAsync),
            "CancellationToken cancellationToken",
            ["OnActivate", "OnActivated", "OnActivating"]),
        new(
            nameof(IKeyLifecycle.OnDeactivatingAsync),
            "DeactivationReason reason, CancellationToken cancellationToken",
            ["OnDeactivate", "OnDeactivated", "OnDeactivating"]),
    ];

    /// <summary>Returns a sentence with the remedy for each such method of a service's class.</summary>
    public static IEnumerable<string> Find(Type service)
    {
        var hasInterface = service.IsAssignableTo(typeof(IKeyLifecycle));
        var implementations = service.GetInterfaces().SelectMany(type => service.GetInterfaceMap(type).TargetMethods).ToHashSet();
        var others = service.GetMethods(AllMethods).Where(method => !implementations.Contains(method)).ToArray();
        foreach (var hook in Hooks.Where(hook => !hasInterface || !IsImplemented(service, hook)))
        {
            // A private method with only a similar name may be a helper of the class.
            var candidates = others.Where(method => hasInterface ? method.IsPublic || method.Name == hook.Name : method.IsPublic && IsAsync(method.Name));
            foreach (var method in candidates.Where(method => hook.Resembles(method.Name)))
            {
                yield return $"{TypeNames.Of(method.DeclaringType!)}.{method.Name} does not implement IKeyLifecycle.{hook.Name}. Declare "
                    + $"\"public ValueTask {hook.Name}({hook.Parameters})\" in a class that lists IKeyLifecycle among its interfaces. "
                    + "If the method is not meant as a hook, rename it.";
            }
        }
    }

    private static bool IsImplemented(Type service, Hook hook)
    {
        var map = service.GetInterfaceMap(typeof(IKeyLifecycle));
        var index = Array.FindIndex(map.InterfaceMethods, method => method.Name == hook.Name);
        return map.TargetMethods[index].DeclaringType != typeof(IKeyLifecycle);
    }

    private static bool IsAsync(string name) => name.EndsWith("Async", StringComparison.Ordinal);

    private sealed record Hook(string Name, string Parameters, string[] SimilarNames)
    {
        public bool Resembles(string name) => SimilarNames.Any(similar => name == similar || name == $"{similar}Async");
    }
}
