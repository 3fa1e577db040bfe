using Akka.Actor;
using Mesh.Services;

namespace Mesh.Hosting;

/// <summary>The built-in service for topics. Each topic key has state and a mailbox, like any other key.</summary>
internal sealed class TopicService(StatefulKeys keys, bool isDurable) : IKeyedService, IKeyHandlerFactory
{
    /// <inheritdoc/>
    public IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent) =>
        keys.CreateTopic(isDurable, activation, served);
}
