using System.Collections.Frozen;
using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>The instances that each node's probes find suspect. Immutable.</summary>
/// <param name="ByNode">The suspect instances of each node, by <see cref="EntryKey"/>.</param>
internal sealed record SuspectVotes(FrozenDictionary<string, FrozenSet<string>> ByNode)
{
    public static SuspectVotes None { get; } = new(FrozenDictionary<string, FrozenSet<string>>.Empty);

    /// <summary>Whether a majority of an instance's probers finds it suspect.</summary>
    /// <param name="key">The instance's <see cref="EntryKey"/>.</param>
    /// <param name="probers">The nodes that probe it.</param>
    public bool HasMajority(string key, ImmutableArray<string> probers)
    {
        if (ByNode.Count == 0)
        {
            return false;
        }

        var votes = 0;
        foreach (var prober in probers)
        {
            votes += ByNode.TryGetValue(prober, out var suspects) && suspects.Contains(key) ? 1 : 0;
        }

        return 2 * votes > probers.Length;
    }
}
