using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>
/// Finds entries that nothing refers to. Waits before it reports them: a node that has just started sees entries before it sees
/// what refers to them. Not thread-safe; the caller supplies the time.
/// </summary>
internal sealed class OrphanedEntries(TimeSpan gracePeriod)
{
    private Dictionary<string, TimeSpan> _since = [];

    /// <summary>Whether something refers to every entry.</summary>
    public bool IsEmpty => _since.Count == 0;

    /// <summary>Replaces the keys of the entries that nothing refers to.</summary>
    public void Update(IEnumerable<string> unwanted, TimeSpan now)
    {
        var before = _since;
        _since = unwanted.ToDictionary(key => key, key => before.GetValueOrDefault(key, now));
    }

    /// <summary>The keys that nothing has referred to for the whole waiting time.</summary>
    public ImmutableArray<string> Expired(TimeSpan now) =>
        [.. _since.Where(one => now - one.Value >= gracePeriod).Select(one => one.Key)];
}
