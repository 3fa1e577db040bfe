using Akka.Actor;
using Akka.Event;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>The parent of a node's routes, <c>/user/mesh/routes</c>. Each child has the name of its service.</summary>
internal sealed class RoutesActor(MessageRouteSet routes) : UntypedActor
{
    public const string Name = "routes";

    protected override void PreStart() => routes.Actors.TrySetResult(routes.All.ToDictionary(route => route.Definition.RegistryKey, Start));

    protected override void OnReceive(object message)
    {
        if (message is not MeshView) // the actor of each node feature gets the views
        {
            Unhandled(message);
        }
    }

    private static IActorRef Start(MessageRoute route)
    {
        var actor = Context.ActorOf(ActorProps.Create(() => new RouteActor(route)).WithMailbox(RouteMailbox.Section), route.Service);
        Context.System.EventStream.Subscribe(new LateMessages(route, actor), typeof(AllDeadLetters));
        return actor;
    }

    /// <summary>Gets only what its <see cref="RouteMailbox"/> does not recognize, such as a message that a scheduler has wrapped.</summary>
    private sealed class RouteActor(MessageRoute route) : UntypedActor
    {
        protected override void PostStop() => route.OnActorStopped();

        protected override void OnReceive(object message)
        {
            if (!route.TryAccept(message, Sender, Self))
            {
                route.DropUnlisted(message, Sender, Self);
            }
        }
    }
}
