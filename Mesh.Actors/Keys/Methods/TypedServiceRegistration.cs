using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Mesh.Keys;

/// <summary>Registers the typed services of a node, and the objects that their dependencies can take from a request.</summary>
internal static class TypedServiceRegistration
{
    /// <param name="services">The container.</param>
    /// <param name="classes">The services that this node offers.</param>
    /// <param name="stateTypes">The types of the state of all services, including keyed actors.</param>
    /// <param name="features">The features that services can use.</param>
    public static void AddTypedServices(
        this IServiceCollection services, IReadOnlyList<ServiceClass> classes, IEnumerable<Type> stateTypes, KeyFeatures features)
    {
        services.AddSingleton(new ServiceRegistrations(services));
        services.AddSingleton(features);
        services.AddSingleton<CallWarnings>();
        services.AddSingleton(provider => new TypedServiceSet(
            classes.Select(service => CreateService(service, provider)), provider.GetRequiredService<KeySettings>().Json));
        services.AddScoped<RequestScope>();
        services.AddScoped(provider => (MeshKey)provider.GetRequiredService<RequestScope>().Resolve(typeof(MeshKey)));

        // Types that a service does not declare are registered too, so that a dependency which asks for one gets an error with a remedy.
        var states = stateTypes.Select(state => typeof(IState<>).MakeGenericType(state));
        var declared = classes.SelectMany(service => service.RequestTypes);
        var closed = features.Bindings.Select(binding => binding.Type).Where(type => !type.IsGenericTypeDefinition);
        var contractTypes = features.Bindings
            .Where(binding => binding.NamesOwnContract)
            .SelectMany(binding => classes.Select(service => binding.Type.MakeGenericType(service.Contract.Type)));
        foreach (var type in states.Concat(declared).Concat(closed).Concat(contractTypes))
        {
            services.TryAddScoped(type, provider => ResolveRequestType(provider, type)!);
        }
    }

    private static TypedService CreateService(ServiceClass service, IServiceProvider provider)
    {
        var node = provider.GetRequiredService<NodeContext>();
        var client = provider.GetRequiredService<TypedClient>();
        var clock = provider.GetRequiredService<TimeProvider>();
        var maxReplyBytes = provider.GetRequiredService<KeySettings>().MaxPayloadBytes;
        var check = new CallCheck(service, client.ContextTypes, provider.GetRequiredService<CallWarnings>(), node.Name);
        return new(service, new(service, provider, client, clock, node.Log), check, maxReplyBytes, clock, node);
    }

    /// <summary>
    /// Resolves an object of the scope's request. Returns null if the request has no such object, and a class takes the type optionally.
    /// </summary>
    private static object? ResolveRequestType(IServiceProvider provider, Type type)
    {
        var scope = provider.GetRequiredService<RequestScope>();
        if (scope.Request?.Declares(type) != true && provider.GetRequiredService<ServiceRegistrations>().IsTakenOptionally(type))
        {
            return null;
        }

        return scope.Resolve(type);
    }
}
