using System.Collections.Immutable;
using Mesh.Administration;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary><c>GET /v1/upstreams</c>: every HTTP service that requests are forwarded to.</summary>
/// <param name="Node">The node asked.</param>
/// <param name="Digest">Equal on nodes that know the same upstreams; 16 hex digits.</param>
/// <param name="Upstreams">The upstreams, sorted by name.</param>
/// <param name="Conflicts">Differences between the nodes' configurations, as sentences.</param>
internal sealed record UpstreamsDocument(
    string Node, string Digest, ImmutableArray<UpstreamSummaryDocument> Upstreams, ImmutableArray<string> Conflicts)
{
    internal static UpstreamsDocument Of(string node, UpstreamRegistry registry)
    {
        var (view, table) = (registry.View, registry.Table);
        return new(
            node,
            RingDocument.Hex(view.Digest),
            [
                .. view.ByName.Values
                    .OrderBy(upstream => upstream.Definition.Name, StringComparer.Ordinal)
                    .Select(upstream => UpstreamSummaryDocument.Of(upstream, table)),
            ],
            view.Conflicts);
    }
}

/// <summary>Summary of one upstream.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Hosts">The host names that select it.</param>
/// <param name="Instances">Number of its instances.</param>
/// <param name="Healthy">How many of them the node asked need not avoid.</param>
internal sealed record UpstreamSummaryDocument(string Name, ImmutableArray<string> Hosts, int Instances, int Healthy)
{
    internal static UpstreamSummaryDocument Of(UpstreamState upstream, UpstreamTable table) => new(
        upstream.Definition.Name,
        [.. upstream.Definition.AllHosts],
        upstream.Instances.Length,
        table.ByName.GetValueOrDefault(upstream.Definition.Name)?.All.CountHealthy() ?? 0);
}

/// <summary><c>GET /v1/upstreams/{service}</c>: one upstream, as the node asked sees it.</summary>
/// <param name="Node">The node asked.</param>
/// <param name="Name">The upstream's name.</param>
/// <param name="Source">Origin of its settings: <c>api</c>, <c>configuration</c> or <c>defaults</c>.</param>
/// <param name="Hosts">The host names that select it.</param>
/// <param name="Key">Where the key of a request is taken from.</param>
/// <param name="Policy">Policy for requests with a key.</param>
/// <param name="KeylessPolicy">Policy for requests without a key.</param>
/// <param name="Settings">Its settings that differ from the defaults, by key.</param>
/// <param name="Dns">Its DNS names, and the addresses that they resolve to.</param>
/// <param name="RingDigest">Digest of its ring, 16 hex digits.</param>
/// <param name="Instances">Its instances, sorted by id.</param>
internal sealed record UpstreamDocument(
    string Node,
    string Name,
    string Source,
    ImmutableArray<string> Hosts,
    string Key,
    string Policy,
    string KeylessPolicy,
    ImmutableSortedDictionary<string, string> Settings,
    ImmutableArray<DnsNameDocument> Dns,
    string RingDigest,
    ImmutableArray<InstanceDocument> Instances)
{
    /// <summary>The upstream of that name; null when there is none.</summary>
    internal static UpstreamDocument? Of(string node, UpstreamRegistry registry, string name)
    {
        var (upstream, routes) = (registry.View.Find(name), registry.Table.ByName.GetValueOrDefault(name));
        return upstream is null || routes is null ? null : new(
            node,
            name,
            EnumNames.Of(upstream.Source),
            [.. upstream.Definition.AllHosts],
            upstream.Definition.Key.ToString(),
            upstream.Definition.Policy,
            upstream.Definition.KeylessPolicy,
            upstream.Settings,
            [.. upstream.Names.Select(DnsNameDocument.Of)],
            RingDocument.Hex(routes.All.Ring.Digest),
            [.. upstream.Instances.Select(placed => InstanceDocument.Of(placed, routes))]);
    }
}

/// <summary>One DNS name of an upstream.</summary>
/// <param name="Name">The name, as a URL.</param>
/// <param name="Addresses">Addresses and ports from the last successful lookup; kept while lookups fail.</param>
/// <param name="Node">The node that resolves it; null before the first answer.</param>
/// <param name="Fault">Why it can't be resolved, or not completely; null when it can.</param>
internal sealed record DnsNameDocument(string Name, ImmutableArray<string> Addresses, string? Node, string? Fault)
{
    internal static DnsNameDocument Of(ResolvedName name) =>
        new(name.Name.ToString(), [.. name.Servers.Select(server => server.Endpoint)], name.Node, name.Fault);
}

/// <summary>One instance of an upstream.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">Its URL, without a path.</param>
/// <param name="Host">Host name for requests to it; null to use its address.</param>
/// <param name="Weight">Its weight, relative to the others.</param>
/// <param name="Share">Fraction of the ring that it owns, 0 to 1; 0 for a backup of DNS.</param>
/// <param name="Zone">Its zone; null for none.</param>
/// <param name="Metadata">Metadata set by its operator.</param>
/// <param name="Ttl">Seconds that it stays registered without a heartbeat; null for no limit.</param>
/// <param name="Source"><c>api</c>, <c>configuration</c> or <c>dns</c>.</param>
/// <param name="State">How the node asked judges it: <c>healthy</c>, <c>suspect</c> or <c>ejected</c>.</param>
/// <param name="Cause">Why it is suspect; <c>none</c> when it isn't.</param>
/// <param name="Phi">The suspicion level; null when it is infinite.</param>
/// <param name="InFlight">Requests of the node asked that it has not answered yet.</param>
/// <param name="LastProbe">Result of that node's last probe, in words; null when it has sent none.</param>
/// <param name="ProbeMs">Smoothed response time to probes, in milliseconds; null before the first.</param>
internal sealed record InstanceDocument(
    string Id,
    string Address,
    string? Host,
    int Weight,
    double Share,
    string? Zone,
    ImmutableSortedDictionary<string, string> Metadata,
    double? Ttl,
    string Source,
    string State,
    string Cause,
    double? Phi,
    int InFlight,
    string? LastProbe,
    double? ProbeMs)
{
    internal static InstanceDocument Of(PlacedInstance placed, UpstreamRoutes routes)
    {
        var instance = placed.Instance;
        var member = routes.All.IndexOf(instance.Id);
        var candidate = member < 0 ? null : routes.All.Candidates[member];
        var suspicion = candidate?.Suspicion ?? default;
        var isEjected = member >= 0 && routes.All.Conditions.Loads[member].IsEjected;
        return new(
            instance.Id,
            instance.Address.GetLeftPart(UriPartial.Authority),
            instance.Host,
            instance.Weight,
            routes.ShareOf(instance.Id),
            instance.Zone.Length == 0 ? null : instance.Zone,
            instance.Metadata,
            instance.TimeToLive?.TotalSeconds,
            EnumNames.Of(placed.Source),
            suspicion.IsSuspect ? "suspect" : isEjected ? "ejected" : "healthy",
            EnumNames.Of(suspicion.Cause),
            double.IsFinite(suspicion.Phi) ? Math.Round(suspicion.Phi, 2) : null,
            candidate?.InFlight ?? 0,
            candidate?.LastFound,
            candidate?.RoundTrip is { } roundTrip ? Math.Round(roundTrip.TotalMilliseconds, 2) : null);
    }
}
