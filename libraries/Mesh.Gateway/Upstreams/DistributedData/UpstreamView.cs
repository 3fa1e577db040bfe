using System.Collections.Frozen;
using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>
/// All upstreams as this node knows them: an immutable snapshot, replaced as a whole. It is the same on all nodes once every
/// entry has reached them.
/// </summary>
/// <param name="Digest">Equal when the upstreams, instances and settings are equal.</param>
/// <param name="ByName">The upstreams, by name.</param>
/// <param name="Conflicts">What nodes declare differently, as sentences.</param>
internal sealed record UpstreamView(
    ulong Digest, FrozenDictionary<string, UpstreamState> ByName, ImmutableArray<string> Conflicts)
{
    public static UpstreamView Empty { get; } = new(0, FrozenDictionary<string, UpstreamState>.Empty, []);

    /// <summary>Finds an upstream by name; null when it is unknown.</summary>
    public UpstreamState? Find(string name) => ByName.GetValueOrDefault(name);
}

/// <summary>One upstream.</summary>
/// <param name="Definition">How requests are forwarded.</param>
/// <param name="Settings">The settings given for it, by key, without the defaults.</param>
/// <param name="Source">Where the settings come from.</param>
/// <param name="Instances">Its servers, sorted by id.</param>
internal sealed record UpstreamState(
    UpstreamDefinition Definition,
    ImmutableSortedDictionary<string, string> Settings,
    UpstreamSource Source,
    ImmutableArray<PlacedInstance> Instances)
{
    /// <summary>The state of its DNS names, in the order of its settings.</summary>
    public ImmutableArray<ResolvedName> Names { get; init; } = [];
}

/// <summary>An instance, and where it comes from.</summary>
internal sealed record PlacedInstance(UpstreamInstance Instance, UpstreamSource Source);

/// <summary>Where settings or an instance come from.</summary>
internal enum UpstreamSource
{
    /// <summary>The defaults: nothing was configured.</summary>
    Defaults,

    /// <summary>The configuration of a node.</summary>
    Configuration,

    /// <summary>The gateway's API.</summary>
    Api,

    /// <summary>A record of a DNS name.</summary>
    Dns,
}
