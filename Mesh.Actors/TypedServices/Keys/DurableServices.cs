using Mesh.Configuration;

namespace Mesh.TypedServices;

/// <summary>Lets services keep their state in a store.</summary>
internal static class DurableServices
{
    /// <summary>Whether a service has state that belongs into the node's store.</summary>
    public static bool HasState(ServiceDefinition service) => !service.KeepsStateInMemory && StateOf(service) is not null;

    /// <summary>Returns the type of a service's state; null if it has none.</summary>
    public static Type? StateOf(ServiceDefinition service) => service.Type is not { } host ? null
        : host == typeof(TopicService) ? typeof(TopicState)
        : host.IsAssignableTo(typeof(ITypedHost)) ? host.GenericTypeArguments.ElementAtOrDefault(2)
        : ActorStates.TypeOf(host);

    /// <summary>Returns the definition of a service for a node that has a store.</summary>
    public static ServiceDefinition Store(ServiceDefinition service) => HasState(service) ? service with { IsDurable = true } : service;
}
