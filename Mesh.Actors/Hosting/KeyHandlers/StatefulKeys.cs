using Akka.Actor;
using Mesh.Background;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Hosting;

/// <summary>Creates the handlers of keys that have state, for typed services, keyed actors and topics. Thread-safe.</summary>
internal sealed class StatefulKeys(
    DurableKeyContextFactory contexts,
    MailboxFactory mailboxes,
    NodeTopics topics,
    OutboxSettings outbox,
    KeySettings settings,
    IStateAuthority authority,
    KeyContextSupport support,
    ServiceVersions versions,
    NodeContext node)
{
    /// <summary>Returns the factory for the keys of a typed service.</summary>
    public IKeyHandlerFactory CreateFactory(ServiceDefinition definition, TypedService service) =>
        (IKeyHandlerFactory)Activator.CreateInstance(
            typeof(Factory<>).MakeGenericType(DurableServices.FindStateType(definition)!), this, service, definition)!;

    /// <summary>Creates the handler of one key.</summary>
    /// <param name="requests">Runs the key's methods.</param>
    /// <param name="isDurable">Whether the state is stored. Otherwise it is kept in memory.</param>
    /// <param name="activation">The key.</param>
    /// <param name="served">Reports whether the key is still served here.</param>
    public IKeyHandler Create<TState>(IKeyRequests requests, bool isDurable, Activation activation, ServedKey served)
        where TState : class, new()
    {
        if (requests is not TypedService { Class.IsLive: true } service)
        {
            return CreateHandler<TState>(requests, isDurable, activation, served);
        }

        var key = new ActiveKey(service, activation.Key, served, node.ThrottledLog)
        {
            GuardsLiveObjects = node.Safeguards.IsOn(Safeguard.DropStaleLiveObjects),
        };
        return new LiveKeyHandler(key, CreateHandler<TState>(key, isDurable, activation, served), served);
    }

    /// <summary>Creates the handler of a topic key.</summary>
    public IKeyHandler CreateTopic(bool isDurable, Activation activation, ServedKey served)
    {
        var expires = served.Definition.ExpireAfter > TimeSpan.Zero;
        var requests = new TopicRequests(topics, outbox, node, activation.Key, isDurable) { Expires = expires };
        return Create<TopicState>(requests, isDurable, activation, served);
    }

    /// <summary>Creates the handler of a stored key, without timers and hooks.</summary>
    public DurableKeyHandler<TState> CreateDurable<TState>(
        IKeyRequests requests, DurableKey key, ServedKey served, CancellationToken stopping)
        where TState : class, new() => new(contexts.Create<TState>(requests, key, served, stopping), mailboxes);

    private IKeyHandler CreateHandler<TState>(IKeyRequests requests, bool isDurable, Activation activation, ServedKey served)
        where TState : class, new()
    {
        var key = new DurableKey(served.Service, activation.Key);
        if (isDurable)
        {
            return CreateDurable<TState>(requests, key, served, activation.Work);
        }

        var state = new StateInMemory<TState>(settings.Json);
        var publishes = requests is TopicRequests or { Class.TakesEvents: true };
        return new MemoryKeyHandler<TState>(requests, state, publishes ? new MemoryOutbox(state, key, topics, outbox) : null);
    }

    private RowReader<TState>? CreateRowReader<TState>(ServiceDefinition definition, TypedService service)
        where TState : class, new() =>
        definition is { IsDurable: true, RowReads: not RowReads.Off } && authority is DatabaseAuthority database
            ? new(definition, service, database, support, versions)
            : null;

    private sealed class Factory<TState>(StatefulKeys keys, TypedService service, ServiceDefinition definition) : IKeyHandlerFactory
        where TState : class, new()
    {
        public IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent) =>
            keys.Create<TState>(service, definition.IsDurable, activation, served);

        public IRowReader? CreateRowReader() => keys.CreateRowReader<TState>(definition, service);
    }
}
