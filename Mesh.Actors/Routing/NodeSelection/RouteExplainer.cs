using System.Runtime.InteropServices;
using Mesh.FailureDetection;

namespace Mesh.Routing;

/// <summary>Describes in words what the route function saw and why it chose a node, by calling that same function.</summary>
internal static class RouteExplainer
{
    // Further nodes say little, and each costs as much as the first.
    private const int MaxNodes = 5;

    public static RouteExplanation Of(ServiceRoutes routes, string? key, ulong position)
    {
        var first = routes.Choose(key, position, []);
        var chosen = routes.Peers[first.Member].Name;
        var order = Order(routes, key, position, chosen);
        var list = new int[routes.Peers.Length];
        var length = routes.Ring.PreferenceListAt(position, list);

        return new RouteExplanation(
            routes.Service.Name,
            key,
            position,
            routes.Ring.Digest,
            routes.Service.RingVersion,
            routes.PolicyFor(key).Name,
            routes.IsStrictFor(key) ? "strict" : "preferred",
            routes.Peers[list[0]].Name,
            chosen,
            InWords(routes, first.Rule, list[0]),
            order is [_, var next, ..] ? next : null,
            [.. list.Take(length).Select(member => Candidate(routes, member))])
        {
            Then = [.. order.Skip(2)],
            Reads = key is null or ['$', ..] ? null : routes.DescribeReads(position),
            Obstacle = first.Rule switch
            {
                RouteRule.AwaitsOwner => $"Requests for the keys of {chosen} wait and can time out, because that node is suspect.",
                RouteRule.AllSuspect => "Requests can fail, because every node of the service is suspect, draining or ejected.",
                _ => null,
            },
        };
    }

    /// <summary>Why a request went where it did, as a sentence.</summary>
    public static string Why(ServiceRoutes routes, RouteRule rule, ulong position) => InWords(routes, rule, routes.Ring.OwnerAt(position));

    /// <summary>The nodes that the request would go to if one after the other failed, the chosen one first.</summary>
    private static List<string> Order(ServiceRoutes routes, string? key, ulong position, string chosen)
    {
        var order = new List<string>([chosen]);
        while (order.Count < MaxNodes
            && routes.Choose(key, position, CollectionsMarshal.AsSpan(order)) is { Member: >= 0 } next
            && !order.Contains(routes.Peers[next.Member].Name)) // for a strict key the owner is chosen again
        {
            order.Add(routes.Peers[next.Member].Name);
        }

        return order;
    }

    private static RouteCandidate Candidate(ServiceRoutes routes, int member)
    {
        var peer = routes.Peers[member];
        return new RouteCandidate(
            peer.Name,
            routes.Ring.Members[member].Weight,
            routes.Ring.ShareOf(member),
            peer.Suspicion,
            peer.InFlight,
            peer.RoundTrip)
        {
            Draining = peer.IsDraining,
            Ejected = IsEjected(routes, member),
            KeyShare = routes.Conditions.Shares.IsEmpty ? 1 : routes.Conditions.Shares[member],
        };
    }

    private static string InWords(ServiceRoutes routes, RouteRule rule, int owner) => rule switch
    {
        RouteRule.Owner when routes.Peers[owner].Status is { StandsAside: true } status =>
            $"the owner stands aside, because {status.AsideBecause.Describe()}, but this key stays with its owner",
        RouteRule.StandIn when routes.Peers[owner].Status is { StandsAside: true } status =>
            $"the owner stands aside, because {status.AsideBecause.Describe()}, so the next node stands in for the owner",
        RouteRule.Owner when routes.Peers[owner].IsSuspect || IsEjected(routes, owner) =>
            $"{Fault(routes, owner)}, {WhyAllTheSame(routes, owner)}",
        RouteRule.Owner when IsUnlinked(routes, owner) =>
            "this node has no connection to the owner yet, so the first request opens a connection and waits for it",
        RouteRule.Owner => "the owner is healthy",
        RouteRule.HealthySuccessor when routes.Peers[owner].IsDraining => "the owner is draining, so the first healthy successor is used",
        RouteRule.HealthySuccessor => $"{Fault(routes, owner)}, so the first healthy successor is used",
        RouteRule.AllSuspect => "every node is suspect, draining or ejected, so the first node of the preference list is used anyway",
        RouteRule.AwaitsOwner =>
            $"the service has strict affinity, so requests wait for the owner, which is suspect ({routes.Peers[owner].Suspicion.Cause})",
        RouteRule.StandIn =>
            $"the owner is not responding ({routes.Peers[owner].Suspicion.Cause}) and the key's state is in a store, so the next node "
            + "stands in for the owner",
        RouteRule.Pinned => "the stream is open on that node",
        RouteRule.RowRead => "the request only reads, so this node answers it from the key's row",
        RouteRule.Turn => "the request has no key, so the next healthy node in round-robin order is used",
        RouteRule.LessLoaded => "the request has no key, so the less loaded of two random healthy nodes is used",
        RouteRule.Drawn => "the request has no key, so a random healthy node is used",
        RouteRule.SlowStart => FormattableString.Invariant(
            $"the owner is in slow start with {routes.Conditions.Shares[owner]:P0} of its keys, so the next node serves this key"),
        RouteRule.Spilled => "the owner has more than its share of the requests in flight, so the first node of the preference list with "
            + "spare capacity is used",
        _ => "every node has already been tried",
    };

    private static string Fault(ServiceRoutes routes, int owner) =>
        routes.Peers[owner].IsSuspect ? $"the owner is suspect ({routes.Peers[owner].Suspicion.Cause})"
        : IsEjected(routes, owner) ? "the owner is ejected after repeated failures"
        : "the owner has already been tried";

    private static string WhyAllTheSame(ServiceRoutes routes, int owner)
    {
        var query = routes.Query(0, []);
        return query.WithFailOpen().FailsOpen && query.Avoids(owner)
            ? "but so are most nodes, so the problem is probably on this node and the owner is still used"
            : "but the owner still responds and has the key's actor, so the owner is still used";
    }

    private static bool IsUnlinked(ServiceRoutes routes, int owner) =>
        routes.Peers[owner].Suspicion.State == SuspicionState.Unlinked;

    private static bool IsEjected(ServiceRoutes routes, int member) => routes.LoadOf(member) is { IsEjected: true };
}
