using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>Keeps the entries under this node's name those of this process, and removes those of nodes that are gone. Not thread-safe.</summary>
/// <param name="self">This node's name.</param>
/// <param name="writer">Changes the distributed data.</param>
internal sealed class EntryUpkeep(string self, EntryWriter writer)
{
    private readonly NodeEntries _entries = new(self);
    private ImmutableDictionary<string, UpstreamEntry> _declared = ImmutableDictionary<string, UpstreamEntry>.Empty;

    /// <summary>The instances that this node has published as suspect.</summary>
    public SuspectsEntry Suspects { get; private set; } = new([]);

    /// <inheritdoc cref="NodeEntries.HasFormerNodes"/>
    public bool HasFormerNodes => _entries.HasFormerNodes;

    /// <summary>Publishes what this node declares, in place of what it has declared before.</summary>
    public void Declare(ImmutableDictionary<string, UpstreamEntry> declared)
    {
        foreach (var gone in _declared.Keys.Where(key => !declared.ContainsKey(key)))
        {
            writer.Remove(gone);
        }

        foreach (var (key, entry) in declared.Where(entry => !entry.Value.Equals(_declared.GetValueOrDefault(entry.Key))))
        {
            writer.Put(key, entry);
        }

        _declared = declared;
    }

    /// <summary>Publishes the instances that this node suspects, if they have changed.</summary>
    public void Publish(SuspectsEntry suspects)
    {
        if (suspects != Suspects)
        {
            Suspects = suspects;
            writer.Put(suspects);
        }
    }

    /// <summary>Corrects what an earlier process of this name has left.</summary>
    /// <param name="entries">All entries.</param>
    /// <param name="isCaughtUp">Whether this node has read those of the others, so that a missing one is really gone.</param>
    public void RepairOwn(KeyValuePair<string, UpstreamEntry>[] entries, bool isCaughtUp)
    {
        foreach (var key in _entries.LeftOver(entries, _declared))
        {
            writer.Remove(key);
        }

        if (entries.Any(entry => entry.Key == self && entry.Value is SuspectsEntry suspects && suspects != Suspects))
        {
            writer.Put(Suspects);
        }

        // Another node may have removed them as this one came back.
        foreach (var (key, entry) in _declared.Where(entry => isCaughtUp && !writer.IsKnown(entry.Key)))
        {
            writer.Put(key, entry);
        }
    }

    /// <summary>Removes this node's share of the entries of nodes that have been no members for a while.</summary>
    public void RemoveFormer(KeyValuePair<string, UpstreamEntry>[] entries, IReadOnlySet<string> members, Probers probers, TimeSpan now)
    {
        foreach (var entry in _entries.OfFormerNodes(entries, members, now).Where(one => probers.IsFirst(one.Key)))
        {
            writer.Remove(entry);
        }
    }
}
