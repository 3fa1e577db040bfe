using System.Collections.Frozen;
using System.Collections.Immutable;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Routing;
using Mesh.Telemetry;

namespace Mesh.Upstreams;

/// <summary>
/// Builds the routes of a view, and keeps what this node has measured of instances from one view to the next. Not thread-safe.
/// </summary>
/// <param name="options">The routing settings.</param>
/// <param name="seed">Makes the random choices of nodes differ.</param>
/// <param name="clock">Provides the time.</param>
internal sealed class RouteBuilder(UpstreamRoutingOptions options, ulong seed, TimeProvider clock)
{
    private static readonly NodeIdentity Observer = new(string.Empty, 0);

    // The share of a new instance grows over seconds: there is no need to compute it on every refresh.
    private static readonly TimeSpan SharePace = TimeSpan.FromMilliseconds(500);

    private readonly LoadTable _loads = new(options.Ejection, seed);
    private readonly Dictionary<string, Kept> _kept = new(StringComparer.Ordinal);
    private TimeSpan _sharesAt;

    /// <summary>Builds the table of a view.</summary>
    public UpstreamTable Build(UpstreamView view)
    {
        foreach (var gone in _kept.Keys.Where(name => !view.ByName.ContainsKey(name)).ToArray())
        {
            _kept.Remove(gone);
        }

        var routes = view.ByName.Values.Select(Routes).ToArray();
        var byHost = routes
            .OrderBy(one => one.Name, StringComparer.Ordinal)
            .SelectMany(one => one.Definition.AllHosts, (one, host) => (host, one))
            .DistinctBy(pair => pair.host, HostName.Comparer)
            .ToFrozenDictionary(pair => pair.host, pair => pair.one, HostName.Comparer);
        return new UpstreamTable(routes.ToFrozenDictionary(one => one.Name, StringComparer.Ordinal), byHost);
    }

    /// <summary>Updates loads and slow-start shares; called several times a second.</summary>
    /// <param name="table">The current table.</param>
    /// <returns>The table to use next: replaced from time to time while an instance is in its slow start.</returns>
    public UpstreamTable Refresh(UpstreamTable table)
    {
        var now = clock.Monotonic();
        _loads.Refresh(now);
        var isSame = true;
        foreach (var routes in table.ByName.Values)
        {
            isSame &= routes.All.Conditions.Shares.IsEmpty;
            routes.Refresh();
        }

        if (isSame || now - _sharesAt < SharePace)
        {
            return table;
        }

        _sharesAt = now;
        var renewed = table.ByName.Values.Select(WithShares).ToFrozenDictionary(one => one.Name, StringComparer.Ordinal);
        return new UpstreamTable(
            renewed, table.ByHost.ToFrozenDictionary(pair => pair.Key, pair => renewed[pair.Value.Name], HostName.Comparer));
    }

    private UpstreamRoutes Routes(UpstreamState upstream)
    {
        var instances = upstream.Instances.Select(placed => placed.Instance).ToImmutableArray();
        var before = _kept.GetValueOrDefault(upstream.Definition.Name);
        if (before is not null && before.Routes.Definition == upstream.Definition && before.Routes.Instances.SequenceEqual(instances))
        {
            return before.Routes;
        }

        var slowStart = before?.SlowStart ?? new SlowStart();
        slowStart.Update(instances.Select(IdentityOf).Append(Observer), Observer, clock.Monotonic());
        var routes = Make(upstream.Definition, instances, before, slowStart);
        _kept[upstream.Definition.Name] = new Kept(routes, slowStart);
        return routes;
    }

    private UpstreamRoutes Make(
        UpstreamDefinition definition, ImmutableArray<UpstreamInstance> instances, Kept? before, SlowStart slowStart)
    {
        var known = before?.Routes.All.Candidates.ToDictionary(candidate => candidate.Name) ?? [];
        var candidates = instances.Select(instance => known.TryGetValue(instance.Id, out var candidate)
                && candidate.Instance.IsSameServerAs(instance)
                && before!.Routes.Definition.Check == definition.Check
            ? candidate
            : new InstanceCandidate(instance, definition.Check, options.Detection, clock)).ToImmutableArray();
        var keyed = RoutePolicies.Named(definition.Policy);
        var keyless = RoutePolicies.Named(definition.KeylessPolicy);
        var needs = new LoadNeeds(
            InFlight: keyed.NeedsInFlight || keyless.NeedsInFlight,
            ReplyTimes: keyed.NeedsReplyTimes || keyless.NeedsReplyTimes,
            Outcomes: true);
        var service = _loads.Of(definition.Name, needs, clock.Monotonic())!;
        var loads = service.Of(instances.Select(IdentityOf));
        var shares = SharesOf(instances, definition, slowStart);

        RouteSet Set(Func<UpstreamInstance, bool> isIn, int pointsPerWeight)
        {
            var members = Enumerable.Range(0, instances.Length).Where(member => isIn(instances[member])).ToArray();
            var weighted = members.Select(member => new RingMember(instances[member].Id, instances[member].Weight)).ToArray();
            return new RouteSet(
                Ring.Build(weighted, pointsPerWeight),
                [.. members.Select(member => candidates[member])],
                new RouteConditions
                {
                    Service = service,
                    Loads = [.. members.Select(member => loads[member])],
                    Shares = shares.IsEmpty ? [] : [.. members.Select(member => shares[member])],
                    LoadFactor = definition.LoadFactor,
                    TotalWeight = Math.Max(1, weighted.Sum(member => member.Weight)),
                    Seed = seed,
                });
        }

        var zone = options.Zone;
        int[] priorities = [.. instances.Select(instance => instance.Priority).Distinct().Order()];
        bool IsBest(UpstreamInstance instance) => instance.Priority == priorities[0];
        var splits = definition.PreferZone && zone.Length > 0
            && instances.Any(instance => IsBest(instance) && instance.Zone == zone)
            && instances.Any(instance => IsBest(instance) && instance.Zone != zone);
        return new UpstreamRoutes(
            definition,
            instances,
            Set(_ => true, options.PointsPerWeight),
            splits ? Set(instance => IsBest(instance) && instance.Zone == zone, 1) : null, // keys are never looked up on these rings
            splits ? Set(instance => IsBest(instance) && instance.Zone != zone, 1) : null)
        {
            ByPriority = priorities.Length < 2
                ? []
                : [.. priorities.Select(priority => Set(instance => instance.Priority == priority, options.PointsPerWeight))],
            Budget = before?.Routes.Budget ?? new RetryBudget(options.Retry),
            Calls = before?.Routes.Calls ?? new ServiceCalls(definition.Name),
            Latencies = definition.Hedge ? before?.Routes.Latencies ?? new LatencyHistogram(clock) : null,
        };
    }

    private UpstreamRoutes WithShares(UpstreamRoutes routes)
    {
        if (routes.All.Conditions.Shares.IsEmpty || !_kept.TryGetValue(routes.Name, out var kept))
        {
            return routes;
        }

        RouteSet? With(RouteSet? set) => set is null ? null : set with
        {
            Conditions = set.Conditions with
            {
                Shares = SharesOf([.. set.Candidates.Select(candidate => candidate.Instance)], routes.Definition, kept.SlowStart),
            },
        };
        var renewed = routes with
        {
            All = With(routes.All)!,
            Near = With(routes.Near),
            Far = With(routes.Far),
            ByPriority = [.. routes.ByPriority.Select(set => With(set)!)],
        };
        _kept[routes.Name] = kept with { Routes = renewed };
        return renewed;
    }

    private ImmutableArray<double> SharesOf(
        ImmutableArray<UpstreamInstance> instances, UpstreamDefinition definition, SlowStart slowStart)
    {
        var now = clock.Monotonic();
        var shares = instances
            .Select(instance => slowStart.ShareOf(IdentityOf(instance), definition.SlowStart, now))
            .ToImmutableArray();
        return shares.Any(share => share < 1) ? shares : [];
    }

    /// <summary>
    /// Identifies an instance by id and address: another address is another server, with measurements of its own.
    /// </summary>
    private static NodeIdentity IdentityOf(UpstreamInstance instance) =>
        new(instance.Id, string.GetHashCode(instance.Address.OriginalString, StringComparison.Ordinal));

    private sealed record Kept(UpstreamRoutes Routes, SlowStart SlowStart);
}
