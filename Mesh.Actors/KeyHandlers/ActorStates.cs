using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TypedServices;

/// <summary>Keyed actors whose constructors take an <see cref="IState{T}"/>.</summary>
internal static class ActorStates
{
    private static readonly ConcurrentDictionary<Type, ImmutableArray<Type>> Known = new();

    /// <summary>Returns the type of the state that an actor's constructor takes; null if it takes none.</summary>
    public static Type? TypeOf(Type actor) => AllOf(actor).FirstOrDefault();

    /// <summary>Returns what is wrong with the state of an actor, a sentence each.</summary>
    /// <param name="actor">Its class.</param>
    /// <param name="json">How the state is stored.</param>
    public static IEnumerable<string> FaultsOf(Type actor, JsonSerializerOptions json) =>
        StateParameters.FaultsOf(actor, AllOf(actor), json);

    /// <summary>Returns the producer of a service's actors.</summary>
    public static IIndirectActorProducer ProducerOf(ServiceDefinition service, IServiceProvider provider)
    {
        var actor = service.Type!;
        var stateType = TypeOf(actor) is { } state ? typeof(ActorState<>).MakeGenericType(state) : null;
        IIndirectActorProducer producer = stateType is null ? new KeyedActorProducer(provider, actor) : new Producer(provider, actor, stateType);
        var registrations = provider.GetService<ServiceRegistrations>();
        return registrations?.Find(actor) is null ? producer : new RegisteredActorProducer(provider, registrations, stateType, producer);
    }

    /// <summary>Returns the factory that gives each key of a service an actor.</summary>
    /// <param name="service">The service.</param>
    /// <param name="props">The props of its actors.</param>
    /// <param name="provider">Has the node's store.</param>
    public static IKeyHandlerFactory HandlerFactoryOf(ServiceDefinition service, Props props, IServiceProvider provider) =>
        TypeOf(service.Type!) is { } state
        ? (IKeyHandlerFactory)Activator.CreateInstance(
            typeof(Keys<>).MakeGenericType(state), props, provider.GetRequiredService<NodeStore>(), service.IsDurable)!
        : new ActorKeys(props);

    private static ImmutableArray<Type> AllOf(Type actor) => Known.GetOrAdd(actor, static actor =>
    [
        .. actor.IsAssignableTo(typeof(KeyedActor)) ? actor.GetConstructors()
            .SelectMany(constructor => constructor.GetParameters())
            .Select(parameter => parameter.ParameterType)
            .Where(StateParameters.IsState)
            .Select(type => type.GenericTypeArguments[0])
            .Distinct() : [],
    ]);

    private sealed class Keys<TState>(Props props, NodeStore store, bool isDurable) : ActorKeys(props)
        where TState : class, new()
    {
        public override IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent)
        {
            var actor = (ActorKey)base.Create(activation, served, parent);
            return StatefulKeys.Create<TState>(new ActorRequests(actor, store.MaxPayloadBytes), store, isDurable, activation, served);
        }
    }

    private sealed class Producer(IServiceProvider provider, Type actor, Type state) : IIndirectActorProducer
    {
        public Type ActorType => actor;

        public ActorBase Produce()
        {
            var taken = Activator.CreateInstance(state)!;
            var made = (KeyedActor)ActivatorUtilities.CreateInstance(provider, actor, taken);
            made.State = (IActorState)taken;
            return made;
        }

        public void Release(ActorBase actor)
        {
        }
    }
}
