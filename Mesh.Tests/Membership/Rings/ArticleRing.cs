using Mesh.Membership;

namespace Mesh.Tests.Membership;

/// <summary>
/// The ring of the article from which Mesh started, unchanged: nodes in order of their names, without virtual nodes.
/// </summary>
/// <remarks>Kept as an example of what the tests of a ring must detect.</remarks>
internal sealed class ArticleRing(IEnumerable<string> nodes)
{
    private readonly SortedSet<string> _ring = new(nodes, StringComparer.Ordinal);

    /// <summary>As printed: the node is a text and the hash a number, which can't be compared.</summary>
    public string OwnerOf(string key)
    {
        object hash = HashOf(key);
        return _ring.FirstOrDefault(node => node.CompareTo(hash) >= 0) ?? _ring.First();
    }

    /// <summary>
    /// Fixed in the obvious way, with both as text. Any letter sorts after any digit, so that the first node always matches.
    /// </summary>
    public string MendedOwnerOf(string key)
    {
        var hash = $"{HashOf(key)}";
        return _ring.FirstOrDefault(node => string.CompareOrdinal(node, hash) >= 0) ?? _ring.First();
    }

    // The article uses string.GetHashCode, which differs between processes. A fixed hash keeps the test repeatable.
    private static int HashOf(string key) => (int)Ring.PositionOf(key);
}
