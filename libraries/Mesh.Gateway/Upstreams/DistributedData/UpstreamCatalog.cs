using System.Collections.Frozen;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;

namespace Mesh.Upstreams;

/// <summary>
/// Merges what all nodes declare and what was registered into one view. Pure, apart from a cache of definitions.
/// </summary>
/// <remarks>
/// A registered entry takes precedence over declared ones. Where nodes declare something differently, the version of most nodes
/// applies, and on a tie that of the first node by name: the result is the same on all nodes, in whatever order entries arrive.
/// </remarks>
/// <param name="define">Parses an upstream's settings, which have been validated before.</param>
internal sealed class UpstreamCatalog(Func<string, ImmutableSortedDictionary<string, string>, UpstreamDefinition> define)
{
    private Dictionary<string, (ImmutableSortedDictionary<string, string> Settings, UpstreamDefinition Definition)> _definitions = [];

    /// <summary>Builds the view of these entries.</summary>
    /// <param name="entries">All known entries, by <see cref="EntryKey"/>.</param>
    /// <param name="nodes">The nodes whose declarations count.</param>
    public UpstreamView Merge(IEnumerable<KeyValuePair<string, UpstreamEntry>> entries, IReadOnlySet<string> nodes)
    {
        var conflicts = ImmutableArray.CreateBuilder<string>();
        entries = entries as ICollection<KeyValuePair<string, UpstreamEntry>> ?? [.. entries];
        var resolved = new ResolvedNames(entries.Select(entry => entry.Value));
        var candidates = entries
            .Where(entry => EntryKey.NodeOf(entry.Key) is not { } node || nodes.Contains(node))
            .Where(entry => entry.Value is SettingsEntry or InstanceEntry)
            .Select(entry => new SourcedEntry(EntryKey.NodeOf(entry.Key), entry.Value))
            .ToLookup(candidate => candidate.Service, StringComparer.Ordinal);
        var before = _definitions;
        _definitions = [];
        var upstreams = candidates
            .OrderBy(service => service.Key, StringComparer.Ordinal)
            .Select(service => Upstream(service.Key, [.. service], before, resolved, conflicts))
            .ToImmutableArray();
        return new UpstreamView(
            DigestOf(upstreams),
            upstreams.ToFrozenDictionary(upstream => upstream.Definition.Name, StringComparer.Ordinal),
            conflicts.ToImmutable());
    }

    private UpstreamState Upstream(
        string name,
        SourcedEntry[] candidates,
        Dictionary<string, (ImmutableSortedDictionary<string, string> Settings, UpstreamDefinition Definition)> before,
        ResolvedNames resolved,
        ImmutableArray<string>.Builder conflicts)
    {
        var chosen = Resolve(name, [.. candidates.Where(candidate => candidate.Entry is SettingsEntry)], entry => entry, conflicts);
        var settings = (chosen?.Entry as SettingsEntry)?.Settings ?? ImmutableSortedDictionary<string, string>.Empty;
        _definitions[name] = before.TryGetValue(name, out var known) && known.Settings.SequenceEqual(settings)
            ? known
            : (settings, define(name, settings));
        var instances = candidates
            .Where(candidate => candidate.Entry is InstanceEntry)
            .GroupBy(candidate => ((InstanceEntry)candidate.Entry).Instance.Id, StringComparer.Ordinal)
            .OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => Resolve($"{name}/{same.Key}", [.. same], entry => ((InstanceEntry)entry).Instance, conflicts)!)
            .Select(candidate => new PlacedInstance(((InstanceEntry)candidate.Entry).Instance, candidate.Source))
            .ToImmutableArray();
        var definition = _definitions[name].Definition;
        var names = resolved.Of(definition);
        return new(
            definition,
            settings,
            chosen?.Source ?? UpstreamSource.Defaults,
            names.IsEmpty ? instances : WithResolved(instances, resolved.Instances(name, names, instances)))
        {
            Names = names,
        };
    }

    private static ImmutableArray<PlacedInstance> WithResolved(
        ImmutableArray<PlacedInstance> configured, IEnumerable<PlacedInstance> resolved) =>
        [.. configured.Concat(resolved).OrderBy(placed => placed.Instance.Id, StringComparer.Ordinal)];

    /// <summary>Chooses the entry that applies, and reports a conflict where nodes declare it differently.</summary>
    private static SourcedEntry? Resolve(
        string what, SourcedEntry[] candidates, Func<UpstreamEntry, object> meaning, ImmutableArray<string>.Builder conflicts)
    {
        if (candidates.Length <= 1 || candidates.Any(candidate => candidate.Node is null))
        {
            return candidates.FirstOrDefault(candidate => candidate.Node is null) ?? candidates.FirstOrDefault();
        }

        var versions = candidates
            .GroupBy(candidate => meaning(candidate.Entry))
            .Select(version => version.OrderBy(candidate => candidate.Node, StringComparer.Ordinal).ToArray())
            .OrderByDescending(version => version.Length)
            .ThenBy(version => version[0].Node, StringComparer.Ordinal)
            .ToArray();
        if (versions.Length > 1)
        {
            conflicts.Add($"Conflicting upstream configuration: {UpstreamReader.Upstreams}.{what} is configured differently on different "
                + $"nodes. The configuration of {Names(versions[0])} is used, and the configuration of "
                + $"{string.Join(" and ", versions.Skip(1).Select(Names))} is ignored. Use the same configuration on all nodes.");
        }

        return versions[0][0];
    }

    private static string Names(SourcedEntry[] version) => string.Join(", ", version.Select(candidate => candidate.Node));

    private static ulong DigestOf(ImmutableArray<UpstreamState> upstreams)
    {
        var text = new StringBuilder();
        foreach (var upstream in upstreams)
        {
            text.Append(upstream.Definition.Name).Append('\n');
            foreach (var (key, value) in upstream.Settings)
            {
                text.Append(key).Append('=').Append(value).Append('\n');
            }

            foreach (var (instance, _) in upstream.Instances)
            {
                text.Append(instance.Id).Append(' ').Append(instance.Address).Append(' ').Append(instance.Weight)
                    .Append(' ').Append(instance.Zone).Append(' ').Append(instance.Host).Append('\n');
            }
        }

        return XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(text.ToString()));
    }

    /// <param name="Node">The node that declares it; null for a registered entry.</param>
    /// <param name="Entry">The entry.</param>
    private sealed record SourcedEntry(string? Node, UpstreamEntry Entry)
    {
        public string Service => Entry is SettingsEntry settings ? settings.Service : ((InstanceEntry)Entry).Instance.Service;

        public UpstreamSource Source => Node is null ? UpstreamSource.Api : UpstreamSource.Configuration;
    }
}
