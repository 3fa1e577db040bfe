using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>
/// Decides which nodes probe each instance. Keeps the result while an upstream does not change. Not thread-safe.
/// </summary>
/// <param name="self">This node's name.</param>
internal sealed class ProbeAssignments(string self)
{
    private Dictionary<string, Kept> _kept = new(StringComparer.Ordinal);
    private Probers? _probers;

    /// <summary>
    /// Returns all instances of a table with their probers, and sets on each candidate whether this node probes it.
    /// </summary>
    public IEnumerable<ProbeScheduler.Watched> Assign(UpstreamTable table, Probers probers)
    {
        var before = probers == _probers ? _kept : [];
        _probers = probers;
        _kept = table.ByName.Values.ToDictionary(
            routes => routes.Name,
            routes => before.TryGetValue(routes.Name, out var kept) && kept.Holds(routes)
                ? kept
                : new Kept(routes, [.. routes.All.Candidates.Select(candidate => Watched(candidate, routes.Definition, probers))]),
            StringComparer.Ordinal);
        return _kept.Values.SelectMany(kept => kept.Watched);
    }

    private ProbeScheduler.Watched Watched(InstanceCandidate candidate, UpstreamDefinition upstream, Probers probers)
    {
        var key = EntryKey.Instance(candidate.Instance);
        var nodes = probers.Of(key, upstream.Check.Probers);
        candidate.IsProber = nodes.Contains(self);
        return new(candidate, upstream, key, nodes);
    }

    private sealed record Kept(UpstreamRoutes Routes, ImmutableArray<ProbeScheduler.Watched> Watched)
    {
        public bool Holds(UpstreamRoutes routes) =>
            routes.All.Candidates == Routes.All.Candidates && routes.Definition == Routes.Definition;
    }
}
