using Akka.Actor;

namespace Mesh.Services;

/// <summary>Gives each key of a service an actor: <c>/user/mesh/services/NAME/KEY</c>.</summary>
/// <param name="props">The props of the actors.</param>
internal class ActorKeys(Props props) : IKeyHandlerFactory
{
    /// <inheritdoc/>
    public virtual IKeyHandler Create(Activation activation, ServedKey served, IUntypedActorContext parent) =>
        activation.Actor = new ActorKey(parent.Watch(parent.ActorOf(props, NameOf(activation.Key))), activation);

    /// <summary>Returns the key of an actor.</summary>
    public static string KeyOf(IActorRef actor) => Uri.UnescapeDataString(actor.Path.Name);

    private static string NameOf(string key) => Uri.EscapeDataString(key);
}
