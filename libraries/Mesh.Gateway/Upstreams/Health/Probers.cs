using System.Collections.Immutable;
using Mesh.Membership;

namespace Mesh.Upstreams;

/// <summary>
/// Assigns each instance to the nodes that probe it: the first of its preference list on a ring of the nodes with a gateway. Immutable.
/// </summary>
internal sealed class Probers(IEnumerable<string> nodes, string self)
{
    // Enough to spread many instances evenly; the ring is rebuilt on each change of membership.
    private const int PointsPerNode = 64;

    private readonly Ring _ring = Ring.Build(nodes.Distinct().Select(node => new RingMember(node, 1)), PointsPerNode);

    /// <summary>The nodes, each once.</summary>
    public IEnumerable<string> Nodes => _ring.Members.Select(member => member.Name);

    /// <summary>The nodes that probe an instance, in the order of its preference list.</summary>
    /// <param name="key">The instance's <see cref="EntryKey"/>.</param>
    /// <param name="count">How many nodes to choose.</param>
    public ImmutableArray<string> Of(string key, int count)
    {
        if (_ring.Members.IsEmpty)
        {
            return [];
        }

        Span<int> list = stackalloc int[count];
        var found = _ring.PreferenceListAt(Ring.PositionOf(key), list);
        var names = ImmutableArray.CreateBuilder<string>(found);
        foreach (var member in list[..found])
        {
            names.Add(_ring.Members[member].Name);
        }

        return names.MoveToImmutable();
    }

    /// <summary>Whether this node is the first of them, which does what only one node should do.</summary>
    public bool IsFirst(string key) => Of(key, 1) is [var first] && first == self;
}
