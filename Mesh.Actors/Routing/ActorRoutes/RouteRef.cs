using Akka.Actor;

namespace Mesh.Routing;

/// <summary>
/// The reference that the application gets for a route. It lasts as long as its node: <c>Stop</c> has no effect, and a listed message
/// reaches the route even while the route's actor starts again, or after the actor system has stopped.
/// </summary>
internal sealed class RouteRef(MessageRoute route, IActorRef first) : MinimalActorRef
{
    /// <summary>The current actor at this path, which selections and other nodes reach.</summary>
    public IActorRef Actor { get; set; } = first;

    public override ActorPath Path { get; } = first.Path;

    public override IActorRefProvider Provider { get; } = ((IInternalActorRef)first).Provider;

    public override void Stop() => route.ReportStop();

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is IAutoReceivedMessage || !route.TryAccept(message, sender, this))
        {
            Actor.Tell(message, sender);
        }
    }
}
