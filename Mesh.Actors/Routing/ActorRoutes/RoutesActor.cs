using Akka.Actor;
using Mesh.Membership;
using Mesh.Primitives;

namespace Mesh.Routing;

/// <summary>The parent of a node's routes, <c>/user/mesh/routes</c>. Each child has the name of its service, and starts again if it stops.</summary>
internal sealed class RoutesActor(MessageRouteSet routes) : UntypedActor
{
    public const string Name = "routes";

    protected override void PreStart() => routes.Actors.TrySetResult(routes.All.ToDictionary(route => route.Definition.RegistryKey, Start));

    protected override void OnReceive(object message)
    {
        if (message is Terminated stopped)
        {
            var route = routes.Get(stopped.ActorRef.Path.Name);
            route.ReportStop();
            Start(route);
        }
        else if (message is not MeshView) // the actor of each node feature gets the views
        {
            Unhandled(message);
        }
    }

    private static IActorRef Start(MessageRoute route)
    {
        var actor = Context.Watch(Context.ActorOf(ActorProps.Create(() => new RouteActor(route)).WithMailbox(RouteMailbox.Section), route.Service));
        route.Reference ??= new(route, actor);
        route.Reference.Actor = actor;
        return route.Reference;
    }

    /// <summary>Gets only what its <see cref="RouteMailbox"/> does not recognize, such as a message that a scheduler has wrapped.</summary>
    private sealed class RouteActor(MessageRoute route) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (!route.TryAccept(message, Sender, Self))
            {
                route.DropUnlisted(message, Sender, Self);
            }
        }
    }
}
