using System.Collections.Frozen;
using Akka.Actor;

namespace Mesh.Routing;

/// <summary>The routes of a node. Thread-safe.</summary>
/// <param name="create">Creates the routes. They need the actor system, which does not exist yet when the metrics take this set.</param>
internal sealed class MessageRouteSet(Func<IEnumerable<MessageRoute>> create)
{
    private readonly Lazy<FrozenDictionary<string, MessageRoute>> _routes = new(() => create().ToFrozenDictionary(route => route.Service));

    public IEnumerable<MessageRoute> All => _routes.Value.Values;

    /// <summary>The routes that have started so far.</summary>
    public IEnumerable<MessageRoute> Started => _routes.IsValueCreated ? All : [];

    /// <summary>Gets the actor of each route, by its key in Akka.Hosting's registry.</summary>
    public TaskCompletionSource<Dictionary<Type, IActorRef>> Actors { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public MessageRoute Get(string service) => _routes.Value[service];
}
