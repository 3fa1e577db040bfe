namespace Mesh.Routing;

/// <summary>
/// Searches a key's preference list when the owner can't simply be chosen: the fittest node wins, the first of equals.
/// </summary>
internal static class PreferenceWalk
{
    private const int OnStack = 64;

    private enum Fitness
    {
        Fit,
        TooNew,
        Full,
        Avoided,
        Tried,
    }

    /// <summary>Chooses a node from the list.</summary>
    /// <param name="query">The query to choose for.</param>
    /// <param name="bounded">Whether nodes without room are skipped.</param>
    public static Route Choose(in RouteQuery query, bool bounded)
    {
        var members = query.Peers.Length;
        var list = members <= OnStack ? stackalloc int[OnStack] : new int[members];
        list = list[..query.Ring.PreferenceListAt(query.Position, list[..members])];

        var weighed = query.WithFailOpen();
        var (best, fitness) = (-1, Fitness.Tried);
        foreach (var member in list)
        {
            var found = FitnessOf(weighed, member, bounded);
            if (found < fitness)
            {
                (best, fitness) = (member, found);
            }

            if (found == Fitness.Fit)
            {
                break;
            }
        }

        return best < 0 ? Route.None : new Route(best, Rule(weighed, list[0], best, fitness, bounded), UsedPeerState: true);
    }

    private static Fitness FitnessOf(in RouteQuery query, int member, bool bounded) =>
        query.WasTried(member) ? Fitness.Tried
        : query.Avoids(member) ? Fitness.Avoided
        : query.IsTooNew(member) ? Fitness.TooNew
        : bounded && !query.HasRoom(member) ? Fitness.Full
        : Fitness.Fit;

    private static RouteRule Rule(in RouteQuery query, int owner, int chosen, Fitness fitness, bool bounded) =>
        fitness == Fitness.Avoided ? RouteRule.AllSuspect
        : chosen == owner ? RouteRule.Owner
        : FitnessOf(query, owner, bounded) switch
        {
            Fitness.TooNew => RouteRule.SlowStart,
            Fitness.Full => RouteRule.Spilled,
            _ => RouteRule.HealthySuccessor,
        };
}
