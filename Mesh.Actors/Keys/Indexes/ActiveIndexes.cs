using System.Collections.Concurrent;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Tells which index one node maintains and reads for each indexed member. Thread-safe.</summary>
/// <remarks>
/// A node starts with <see cref="IndexedMember.Definition"/>, and may change once to <see cref="IndexedMember.Replacement"/>. The moment
/// does not matter, because the store adds a key to the backlog of every index that a commit does not maintain.
/// </remarks>
internal sealed class ActiveIndexes
{
    private readonly ConcurrentDictionary<(string Service, IndexedMember Member), bool> _replaced = new();

    public IndexDefinition Get(string service, IndexedMember member) =>
        member.Replacement is { } replacement && _replaced.ContainsKey((service, member)) ? replacement : member.Definition;

    /// <summary>Returns the status of a member's active index; null if that index is not registered.</summary>
    public IndexStatus? Find(string service, IndexedMember member, IReadOnlyList<IndexStatus> statuses)
    {
        var definition = Get(service, member);
        return statuses.FirstOrDefault(index => index.Definition == definition);
    }

    /// <summary>Changes to a member's replacement. Returns false if the node already uses the replacement.</summary>
    public bool Replace(string service, IndexedMember member) => _replaced.TryAdd((service, member), true);

    /// <summary>Returns the index values that the commit of a state carries.</summary>
    public IReadOnlyList<IndexValue> GetValues(string service, StateIndexes indexes, object state)
    {
        var values = new List<IndexValue>(indexes.Members.Length);
        foreach (var member in indexes.Members)
        {
            try
            {
                values.Add(new(Get(service, member), member.GetValue(state)));
            }
            catch (Exception) when (member.IsOfView)
            {
                // Another version may have stored the view. The key joins the index's backlog, and the builder logs the cause.
            }
        }

        return values;
    }
}
