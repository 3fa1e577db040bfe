using Akka.Actor;
using Mesh.Services;

namespace Mesh.TypedServices;

/// <summary>Hosts topics: each of their keys is a key of this service, with state and a mailbox as any other.</summary>
internal sealed class TopicService(NodeStore store, bool isDurable) : IKeyedService, IKeyHandlerFactory
{
    /// <inheritdoc/>
    public IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent) =>
        StatefulKeys.Create<TopicState>(new TopicRequests(store, activation.Key, isDurable), store, isDurable, activation, served);
}
