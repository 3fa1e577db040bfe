using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Mesh.Services;

/// <summary>
/// The mailbox of a keyed actor. There are very many, nearly all empty: Akka's own has room for 32 messages from the start, which would
/// be a third of what an idle key takes.
/// </summary>
internal sealed class KeyedMailbox(Settings settings, Config config)
    : MailboxType(settings, config), IProducesMessageQueue<KeyedMessageQueue>
{
    /// <summary>The section of <c>akka-owned.conf</c> that names this type.</summary>
    private const string Section = "akka.actor.mesh-keyed-mailbox";

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new KeyedMessageQueue();

    /// <summary>Gives an actor this mailbox, unless its class wants another: one that stashes messages, for example.</summary>
    public static Props Use(Props props) =>
        props.Type.GetInterfaces().Any(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IRequiresMessageQueue<>))
            ? props
            : props.WithMailbox(Section);
}
