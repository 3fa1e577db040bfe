using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Supports keyed actors whose constructors take an <see cref="IState{T}"/>.</summary>
internal static class ActorStates
{
    private static readonly ConcurrentDictionary<Type, ImmutableArray<Type>> StateTypesByActor = new();

    /// <summary>Returns the type of the state that an actor's constructor takes; null if it takes none.</summary>
    public static Type? FindStateType(Type actor) => GetStateTypes(actor).FirstOrDefault();

    /// <summary>Returns an error for each problem with an actor's state.</summary>
    /// <param name="actor">The actor's class.</param>
    /// <param name="json">How the state is stored.</param>
    public static IEnumerable<string> Validate(Type actor, JsonSerializerOptions json) =>
        StateParameters.Validate(actor, GetStateTypes(actor), json);

    /// <summary>Returns the producer of a service's actors.</summary>
    public static IIndirectActorProducer CreateProducer(ServiceDefinition service, IServiceProvider provider)
    {
        var actor = service.Type!;
        var stateType = FindStateType(actor) is { } state ? typeof(ActorState<>).MakeGenericType(state) : null;
        IIndirectActorProducer producer = stateType is null ? new KeyedActorProducer(provider, actor) : new Producer(provider, actor, stateType);
        var registrations = provider.GetService<ServiceRegistrations>();
        return registrations?.Find(actor) is null ? producer : new RegisteredActorProducer(provider, registrations, stateType, producer);
    }

    /// <summary>Returns the factory that gives each key of a service an actor.</summary>
    /// <param name="service">The service.</param>
    /// <param name="props">The props of its actors.</param>
    /// <param name="provider">The node's services.</param>
    public static IKeyHandlerFactory CreateHandlerFactory(ServiceDefinition service, Props props, IServiceProvider provider) =>
        FindStateType(service.Type!) is { } state
        ? (IKeyHandlerFactory)Activator.CreateInstance(
            typeof(Keys<>).MakeGenericType(state),
            props,
            provider.GetRequiredService<StatefulKeys>(),
            provider.GetRequiredService<KeySettings>().MaxPayloadBytes,
            service.IsDurable)!
        : new ActorKeys(props);

    private static ImmutableArray<Type> GetStateTypes(Type actor) => StateTypesByActor.GetOrAdd(actor, static actor =>
    [
        .. actor.IsAssignableTo(typeof(KeyedActor)) ? actor.GetConstructors()
            .SelectMany(constructor => constructor.GetParameters())
            .Select(parameter => parameter.ParameterType)
            .Where(StateParameters.IsState)
            .Select(type => type.GenericTypeArguments[0])
            .Distinct() : [],
    ]);

    private sealed class Keys<TState>(Props props, StatefulKeys keys, int maxReplyBytes, bool isDurable) : ActorKeys(props)
        where TState : class, new()
    {
        public override IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent)
        {
            var actor = (ActorKey)base.Create(activation, served, parent);
            return keys.Create<TState>(new ActorRequests(actor, maxReplyBytes), isDurable, activation, served);
        }
    }

    private sealed class Producer(IServiceProvider provider, Type actor, Type state) : IIndirectActorProducer
    {
        public Type ActorType => actor;

        public ActorBase Produce()
        {
            var actorState = Activator.CreateInstance(state)!;
            var instance = (KeyedActor)ActivatorUtilities.CreateInstance(provider, actor, actorState);
            instance.State = (IActorState)actorState;
            return instance;
        }

        public void Release(ActorBase actor)
        {
        }
    }
}
