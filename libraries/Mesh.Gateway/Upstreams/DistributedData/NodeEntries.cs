using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>
/// Finds what is out of date among the entries that nodes publish under their names: these outlive the process that wrote them. Not
/// thread-safe; the caller supplies the time.
/// </summary>
/// <param name="self">This node's name.</param>
internal sealed class NodeEntries(string self)
{
    /// <summary>How long the entries of a node stay once it is no member. They don't count meanwhile.</summary>
    public static readonly TimeSpan GracePeriod = TimeSpan.FromMinutes(1);

    private readonly OrphanedEntries _formerNodes = new(GracePeriod);

    /// <summary>Whether entries of former nodes were there at the last look.</summary>
    public bool HasFormerNodes => !_formerNodes.IsEmpty;

    /// <summary>The node that has published an entry; null for one that belongs to all.</summary>
    public static string? NodeOf(KeyValuePair<string, UpstreamEntry> entry) =>
        entry.Value is SuspectsEntry ? entry.Key : EntryKey.NodeOf(entry.Key);

    /// <summary>What an earlier process of this node's name has declared, and this one does not.</summary>
    public IEnumerable<string> LeftOver(
        IEnumerable<KeyValuePair<string, UpstreamEntry>> entries, IReadOnlyDictionary<string, UpstreamEntry> declared) =>
        entries.Select(entry => entry.Key).Where(key => EntryKey.NodeOf(key) == self && !declared.ContainsKey(key));

    /// <summary>The entries of nodes that have been no members for a while. Where each start has a new name, they would fill the buckets.</summary>
    public ImmutableArray<KeyValuePair<string, UpstreamEntry>> OfFormerNodes(
        IReadOnlyCollection<KeyValuePair<string, UpstreamEntry>> entries, IReadOnlySet<string> members, TimeSpan now)
    {
        _formerNodes.Update(entries.Select(NodeOf).OfType<string>().Distinct().Where(node => !members.Contains(node)), now);
        var gone = _formerNodes.Expired(now).ToHashSet();
        return gone.Count == 0 ? [] : [.. entries.Where(entry => NodeOf(entry) is { } node && gone.Contains(node))];
    }
}
