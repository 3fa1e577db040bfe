using Akka.Actor;
using Mesh.Configuration;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TypedServices;

/// <summary>Creates the key handlers of a typed service that has state.</summary>
internal static class StatefulKeys
{
    /// <summary>Returns the key factory of a service.</summary>
    /// <param name="service">The service.</param>
    /// <param name="provider">Provides the node's typed services and its store.</param>
    public static IKeyHandlerFactory Of(ServiceDefinition service, IServiceProvider provider) =>
        (IKeyHandlerFactory)Activator.CreateInstance(
            typeof(Keys<>).MakeGenericType(DurableServices.StateOf(service)!),
            provider.GetRequiredService<TypedServiceSet>().Find(service.Name),
            provider.GetRequiredService<NodeStore>(),
            service.IsDurable)!;

    /// <summary>Creates the handler of a key with state.</summary>
    /// <param name="requests">Runs the key's methods.</param>
    /// <param name="store">The node's store.</param>
    /// <param name="isDurable">Whether the state is stored. Otherwise it is kept in memory.</param>
    /// <param name="activation">The key.</param>
    /// <param name="served">Reports whether the key is still served here.</param>
    public static IKeyHandler Create<TState>(
        IKeyRequests requests, NodeStore store, bool isDurable, Activation activation, ServedKey served)
        where TState : class, new()
    {
        if (requests is not TypedService { Class.IsLive: true } service)
        {
            return CreateHandler<TState>(requests, store, isDurable, activation, served);
        }

        var key = new ActiveKey(service, activation.Key, served, store.Log)
        {
            GuardsLiveObjects = store.Safeguards.IsOn(Safeguard.DropStaleLiveObjects),
        };
        return new LiveKeyHandler(key, CreateHandler<TState>(key, store, isDurable, activation, served), served);
    }

    private static IKeyHandler CreateHandler<TState>(
        IKeyRequests requests, NodeStore store, bool isDurable, Activation activation, ServedKey served)
        where TState : class, new()
    {
        if (isDurable)
        {
            return new DurableKeyHandler<TState>(requests, store, new(served.Service, activation.Key), served, activation.Work);
        }

        var state = new StateInMemory<TState>(store.Json);
        var outbox = requests is TopicRequests or { Class.TakesEvents: true }
            ? new MemoryOutbox(state, new(served.Service, activation.Key), store.Topics, store.Outbox)
            : null;
        return new MemoryKeyHandler<TState>(requests, state, outbox);
    }

    private sealed class Keys<TState>(TypedService service, NodeStore store, bool isDurable) : IKeyHandlerFactory
        where TState : class, new()
    {
        public IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent) =>
            StatefulKeys.Create<TState>(service, store, isDurable, activation, served);
    }
}
