using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Routing;
using Route = Mesh.Routing.Route;

namespace Mesh.Upstreams;

/// <summary>The instances that a route is chosen from. Immutable, except for the state of the instances themselves.</summary>
/// <param name="Ring">Their ring.</param>
/// <param name="Candidates">The ring's members, index for index.</param>
/// <param name="Conditions">Loads, slow-start shares and other conditions of the choice.</param>
internal sealed record RouteSet(Ring Ring, ImmutableArray<InstanceCandidate> Candidates, RouteConditions Conditions)
{
    private readonly InstanceCandidate[] _candidates = [.. Candidates];

    /// <summary>Chooses the instance for a request.</summary>
    public Route Choose(IRoutePolicy policy, ulong position, ReadOnlySpan<string> tried)
    {
        if (_candidates.Length == 0)
        {
            return Route.None;
        }

        var route = policy.Choose(Query(position, tried));
        if (policy.NeedsKey || route.Member < 0 || !Query(position, tried).IsTooNew(route.Member))
        {
            return route;
        }

        // Policies for requests without a key ignore slow start: they are made for nodes, but a new instance is a cold server.
        var other = policy.Choose(Query(position, [.. tried, _candidates[route.Member].Name]));
        return other.Member < 0 || other.Rule == RouteRule.AllSuspect ? route : other;
    }

    /// <summary>The input of the policy.</summary>
    public RouteQuery Query(ulong position, ReadOnlySpan<string> tried) =>
        new(Ring, _candidates, position, tried, conditions: Conditions);

    /// <summary>The index of an instance; -1 when it is not in the set.</summary>
    public int IndexOf(string id) => Array.FindIndex(_candidates, candidate => candidate.Name == id);

    /// <summary>The number of instances that routes need not avoid.</summary>
    public int CountHealthy()
    {
        var healthy = 0;
        var query = Query(0, []);
        for (var member = 0; member < _candidates.Length; member++)
        {
            healthy += query.Avoids(member) ? 0 : 1;
        }

        return healthy;
    }

    /// <summary>The total weight of the instances that routes need not avoid, and of all instances.</summary>
    public (int Healthy, int All) Weights()
    {
        var (healthy, all) = (0, 0);
        var query = Query(0, []);
        for (var member = 0; member < _candidates.Length; member++)
        {
            var weight = Ring.Members[member].Weight;
            healthy += query.Avoids(member) ? 0 : weight;
            all += weight;
        }

        return (healthy, all);
    }
}
