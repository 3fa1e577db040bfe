using Akka.Hosting;
using Mesh.Configuration;
using Mesh.Routing;

namespace Mesh;

/// <content>What an Akka.NET application adds to its node.</content>
public sealed partial class MeshBuilder
{
    internal List<RouteDefinition> Routes { get; private set; } = [];

    /// <summary>The callbacks of <c>ConfigureAkka</c>; null if there are none.</summary>
    internal Action<AkkaConfigurationBuilder, IServiceProvider>? AkkaCallbacks { get; private set; }

    internal string SystemName { get; private set; } = AkkaConfig.SystemName;

    /// <summary>Adds your own Akka.NET actors and settings to the node's actor system. Pass the body of your <c>AddAkka</c>.</summary>
    /// <remarks>
    /// <para>
    /// Mesh controls the addresses, the seeds, the split brain resolver and the built-in serializers. If the callback sets one of them, the
    /// start fails with a <see cref="MeshConfigurationException"/> that names the remedy. Every other setting overrides Mesh's defaults,
    /// and the deployment's <c>akka</c> section overrides the callback.
    /// </para>
    /// <para>
    /// The actors of <c>WithActors</c> start after the routes, and before the node joins its cluster. A task of <c>AddStartup</c> runs
    /// later, and can await a route. Cluster Singleton and Cluster Sharding need seed mode. A replica that starts them exits.
    /// </para>
    /// </remarks>
    /// <param name="configure">Configures the actor system. If you call this method several times, the callbacks run in that order.</param>
    public MeshBuilder ConfigureAkka(Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        AkkaCallbacks += configure;
        ActorRefs ??= new();
        CombineJsonConfiguration();
        return this;
    }

    /// <inheritdoc cref="ConfigureAkka(Action{AkkaConfigurationBuilder, IServiceProvider})"/>
    public MeshBuilder ConfigureAkka(Action<AkkaConfigurationBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return ConfigureAkka((akka, _) => configure(akka));
    }

    /// <summary>Adds your own Akka.NET actors and settings, and names the node's actor system. Pass the arguments of your <c>AddAkka</c>.</summary>
    /// <remarks>
    /// Akka.NET stores the name, for example with remembered entities and unconfirmed deliveries, so an application that moves in keeps its
    /// name. All nodes of a cluster need the same name. The default is <c>mesh</c>.
    /// </remarks>
    /// <param name="systemName">The name of the actor system.</param>
    /// <param name="configure">See <see cref="ConfigureAkka(Action{AkkaConfigurationBuilder, IServiceProvider})"/>.</param>
    /// <exception cref="ArgumentException">An earlier call has given the actor system another name.</exception>
    public MeshBuilder ConfigureAkka(string systemName, Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(systemName);
        if (SystemName != AkkaConfig.SystemName && SystemName != systemName)
        {
            throw new ArgumentException(
                $"Cannot name the actor system '{systemName}', because an earlier call has named it '{SystemName}'. Use one name.", nameof(systemName));
        }

        SystemName = systemName;
        return ConfigureAkka(configure);
    }

    /// <inheritdoc cref="ConfigureAkka(string, Action{AkkaConfigurationBuilder, IServiceProvider})"/>
    public MeshBuilder ConfigureAkka(string systemName, Action<AkkaConfigurationBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        return ConfigureAkka(systemName, (akka, _) => configure(akka));
    }

    /// <summary>
    /// Adds a route, which is an actor that turns your own messages into calls of a typed service. Send to the route with <c>Tell</c> or
    /// <c>Ask</c>, as you would to a shard region. Any node of the cluster can offer the service.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A key's next call begins when its previous call has ended. The messages of one sender therefore take effect in order for each key,
    /// also across a failover. Only a call that has failed with <see cref="Outcome.Unknown"/> can take effect after later calls.
    /// </para>
    /// <para>
    /// The sender gets the call's result, or a <c>Status.Failure</c>. The route retries a call after a failure of Mesh or of the store. About
    /// a million messages can wait in this node's memory, and a graceful stop stores the rest as durable messages. A message beyond that
    /// limit, an unlisted message, and a failed message without a sender are logged, and published on the event stream as <c>Dropped</c>.
    /// </para>
    /// </remarks>
    /// <typeparam name="TKey">
    /// Any type. It identifies the route's actor in <c>ActorRegistry</c> and in <c>IRequiredActor&lt;TKey&gt;</c>.
    /// </typeparam>
    /// <typeparam name="TContract">The contract of the service.</typeparam>
    /// <param name="configure">Lists the messages, with their keys and calls.</param>
    /// <exception cref="ArgumentException">The route lists no message, a message has no call, or another route has the same key type.</exception>
    public MeshBuilder AddRoute<TKey, TContract>(Action<MeshRouteBuilder<TContract>> configure)
        where TContract : class
    {
        ArgumentNullException.ThrowIfNull(configure);
        if (typeof(TKey) == typeof(MeshRouter) || Routes.Exists(route => route.RegistryKey == typeof(TKey)))
        {
            throw new ArgumentException(
                $"Cannot add the route to {typeof(TContract).Name}, because {typeof(TKey).Name} already identifies another actor. Give each "
                + "route its own key type.");
        }

        var route = new MeshRouteBuilder<TContract>();
        configure(route);
        Routes.Add(route.Build(typeof(TKey)));
        _read = null;
        return this;
    }
}
