using Akka.Actor;
using Akka.Cluster.Tools.Singleton;

namespace Mesh.Hosting;

/// <summary>Finds the actors of Cluster Singleton and Cluster Sharding in an actor system.</summary>
internal static class ClusterTools
{
    /// <summary>Returns the paths of the singletons' managers. Sharding runs its coordinator as a singleton.</summary>
    /// <remarks>Searches top-level actors and their children. The levels below can have an actor for each entity.</remarks>
    public static IEnumerable<string> FindSingletons(ActorSystem system) =>
        from guardian in new[] { ((ExtendedActorSystem)system).Guardian, ((ExtendedActorSystem)system).SystemGuardian }
        from top in GetChildren(guardian)
        from actor in GetChildren(top).Prepend(top)
        where actor.Underlying.Props.Type == typeof(ClusterSingletonManager)
        select actor.Path.ToStringWithoutAddress();

    private static IEnumerable<ActorRefWithCell> GetChildren(IActorRef actor) => (actor as ActorRefWithCell)?.Children.OfType<ActorRefWithCell>() ?? [];
}
