using Akka.Actor;
using Akka.Cluster.Tools.Singleton;

namespace Mesh.Hosting;

/// <summary>Finds the actors of Cluster Singleton and Cluster Sharding in an actor system.</summary>
internal static class ClusterTools
{
    private const string ShardRegion = "Akka.Cluster.Sharding.ShardRegion";

    /// <summary>Whether the application references Akka.Cluster.Sharding, which Mesh does not.</summary>
    public static bool HasSharding => Type.GetType($"{ShardRegion}, Akka.Cluster.Sharding") is not null;

    /// <summary>Returns the paths of the singletons' managers. Sharding runs its coordinator as a singleton.</summary>
    public static IEnumerable<string> FindSingletons(ActorSystem system) => Find(system, typeof(ClusterSingletonManager).FullName!);

    public static IEnumerable<string> FindRegions(ActorSystem system) => Find(system, ShardRegion);

    /// <summary>Searches top-level actors and their children. The levels below can have an actor for each entity.</summary>
    private static IEnumerable<string> Find(ActorSystem system, string actorType) =>
        from guardian in new[] { ((ExtendedActorSystem)system).Guardian, ((ExtendedActorSystem)system).SystemGuardian }
        from top in GetChildren(guardian)
        from actor in GetChildren(top).Prepend(top)
        where actor.Underlying.Props.Type.FullName == actorType
        select actor.Path.ToStringWithoutAddress();

    private static IEnumerable<ActorRefWithCell> GetChildren(IActorRef actor) => (actor as ActorRefWithCell)?.Children.OfType<ActorRefWithCell>() ?? [];
}
