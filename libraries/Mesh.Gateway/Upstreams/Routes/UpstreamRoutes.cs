using System.Collections.Immutable;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Telemetry;

namespace Mesh.Upstreams;

/// <summary>The instances and policies of one upstream: replaced as a whole when they change. Thread-safe.</summary>
/// <param name="Definition">How requests are forwarded.</param>
/// <param name="Instances">Its servers, sorted by id.</param>
/// <param name="All">All instances to choose from, index for index.</param>
/// <param name="Near">The instances in this node's zone, without backups; null when zones are not considered.</param>
/// <param name="Far">The instances in other zones, without backups; null when zones are not considered.</param>
internal sealed record UpstreamRoutes(
    UpstreamDefinition Definition, ImmutableArray<UpstreamInstance> Instances, RouteSet All, RouteSet? Near, RouteSet? Far)
{
    // The number of the draw that splits by zone; the policies number theirs from 0.
    private const uint ZoneDraw = 1_000;

    private readonly IRoutePolicy _keyed = RoutePolicies.Named(Definition.Policy);
    private readonly IRoutePolicy _keyless = RoutePolicies.Named(Definition.KeylessPolicy);
    private double _nearShare = 1;

    public string Name => Definition.Name;

    /// <summary>The instances of each priority, the best first; empty when all have the same.</summary>
    public ImmutableArray<RouteSet> ByPriority { get; init; } = [];

    /// <summary>The budget that limits retries.</summary>
    public required RetryBudget Budget { get; init; }

    /// <summary>Counts the requests to this upstream.</summary>
    public ServiceCalls Calls { get; init; } = new(Definition.Name);

    /// <summary>Latencies of recent requests; null when hedging is off.</summary>
    public LatencyHistogram? Latencies { get; init; }

    /// <summary>Whether the request may go to another instance when one is at its limit.</summary>
    public bool Spills(string? key) => key is null || Definition.Policy == "bounded-load";

    /// <summary>Updates the split between the zones; called several times a second.</summary>
    public void Refresh()
    {
        if (Near is not null && Far is not null)
        {
            Volatile.Write(ref _nearShare, ZoneSplit.Near(Near.Weights(), Far.Weights()));
        }
    }

    /// <summary>Chooses the instance for a request; null when all have been tried, or there are none.</summary>
    /// <param name="key">The request's key, or null.</param>
    /// <param name="position">The key's position on the ring, or a number that varies.</param>
    /// <param name="tried">Ids of the instances that must not get the request again.</param>
    public ChosenInstance? Choose(string? key, ulong position, ReadOnlySpan<string> tried)
    {
        if (key is null && Near is not null && Far is not null)
        {
            var set = SeededDraw.Fraction(position, ZoneDraw) < Volatile.Read(ref _nearShare) ? Near : Far;
            if (ChooseIn(set, _keyless, position, tried) is { Rule: not RouteRule.AllSuspect } chosen)
            {
                return chosen;
            }
        }

        foreach (var set in ByPriority)
        {
            if (ChooseIn(set, PolicyFor(key), position, tried) is { Rule: not RouteRule.AllSuspect } chosen)
            {
                return chosen;
            }
        }

        return ChooseIn(All, PolicyFor(key), position, tried);
    }

    /// <summary>The fraction of the keys that an instance owns, 0 to 1; 0 for a backup.</summary>
    public double ShareOf(string id)
    {
        var owners = ByPriority.IsEmpty ? All : ByPriority[0];
        return owners.IndexOf(id) is >= 0 and var member ? owners.Ring.ShareOf(member) : 0;
    }

    /// <summary>The policy for a request with this key, or without one.</summary>
    public IRoutePolicy PolicyFor(string? key) => key is null ? _keyless : _keyed;

    private static ChosenInstance? ChooseIn(RouteSet set, IRoutePolicy policy, ulong position, ReadOnlySpan<string> tried) =>
        set.Choose(policy, position, tried) is { Member: >= 0 } route
            ? new ChosenInstance(set.Candidates[route.Member], set.Conditions.Loads[route.Member], route.Rule)
            : null;
}

/// <summary>The instance chosen for a request.</summary>
/// <param name="Candidate">The instance.</param>
/// <param name="Load">Its measured load.</param>
/// <param name="Rule">The rule that chose it.</param>
internal sealed record ChosenInstance(InstanceCandidate Candidate, ServiceLoad Load, RouteRule Rule);
