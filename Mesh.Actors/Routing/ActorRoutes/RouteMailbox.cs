using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Mesh.Routing;

/// <summary>
/// The mailbox of a route's actor. It passes each listed message to the queue of its key while the sender is still in <c>Tell</c>. No
/// unbounded queue therefore precedes the limits, and the call gets the sender's trace and request context.
/// </summary>
internal sealed class RouteMailbox(Settings settings, Config config) : MailboxType(settings, config), IProducesMessageQueue<RouteMailbox.Entrance>
{
    /// <summary>The section of <c>akka-owned.conf</c> that names this type.</summary>
    public const string Section = "akka.actor.mesh-route-mailbox";

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) =>
        new Entrance(DependencyResolver.For(system).Resolver.GetService<MessageRouteSet>().Get(owner.Path.Name));

    internal sealed class Entrance(MessageRoute route) : IMessageQueue, IUnboundedMessageQueueSemantics
    {
        private readonly UnboundedMessageQueue _forActor = new();

        public bool HasMessages => _forActor.HasMessages;

        public int Count => _forActor.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope)
        {
            if (envelope.Message is PoisonPill or Kill)
            {
                route.DropUnlisted(envelope.Message, envelope.Sender, receiver);
            }
            else if (envelope.Message is IAutoReceivedMessage || !route.TryAccept(envelope.Message, envelope.Sender, receiver))
            {
                _forActor.Enqueue(receiver, envelope);
            }
        }

        public bool TryDequeue(out Envelope envelope) => _forActor.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _forActor.CleanUp(owner, deadletters);
    }
}
