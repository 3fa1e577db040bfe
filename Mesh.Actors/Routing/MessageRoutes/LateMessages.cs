using Akka.Actor;
using Akka.Event;

namespace Mesh.Routing;

/// <summary>Passes the dead letters of a route's actor to the route, which reports them.</summary>
/// <remarks>
/// This subscriber is no actor, because it must outlast all actors. Akka.NET stops them in any order, and logs no dead letters meanwhile.
/// </remarks>
internal sealed class LateMessages(MessageRoute route, IActorRef actor) : MinimalActorRef
{
    public override ActorPath Path { get; } = actor.Path / "$late";

    public override IActorRefProvider Provider => ((IInternalActorRef)actor).Provider;

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is AllDeadLetters letter and (DeadLetter or SuppressedDeadLetter) && actor.Equals(letter.Recipient))
        {
            route.DropLate(letter.Message, letter.Sender, actor);
        }
    }
}
