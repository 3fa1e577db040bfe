using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>The consistent hash ring of one service, which assigns each key to a node. A ring is immutable and thread-safe.</summary>
/// <remarks>
/// Each node has many points on a circle of 2⁶⁴ positions. The positions of the points depend only on the node's name. A key belongs to the
/// node that has the first point at or after the key's position. Therefore, when a node joins, leaves or changes its weight, keys move only
/// to or from that node. See Karger et al., "Consistent Hashing and Random Trees", 1997. Lookups do not allocate memory.
/// </remarks>
public sealed class Ring
{
    /// <summary>The maximum number of points per weight.</summary>
    public const int MaxPointsPerWeight = 4096;

    private readonly RingPoints? _points;
    private readonly double[] _shares;

    internal Ring(RingMember[] members, ulong digest, RingPoints? points)
    {
        Members = ImmutableArray.Create(members);
        Digest = digest;
        _points = points;
        _shares = points?.Shares(members.Length) ?? [];
    }

    /// <summary>The ring without members. This ring has a digest, but no key has an owner.</summary>
    public static Ring Empty { get; } = new([], RingHash.DigestOf([], 0), null);

    /// <summary>The nodes, sorted by ordinal name. Lookups return indexes into this array.</summary>
    public ImmutableArray<RingMember> Members { get; }

    /// <summary>
    /// A hash that identifies the ring. Rings that are built from the same names, weights and points per weight have the same digest.
    /// </summary>
    public ulong Digest { get; }

    /// <summary>The number of points on the ring: the sum of the weights times the points per weight.</summary>
    public int PointCount => _points?.Count ?? 0;

    /// <summary>Points for weight 1; 0 for the empty ring.</summary>
    internal int PointsPerWeight => Members.IsEmpty ? 0 : PointCount / Members.Sum(member => member.Weight);

    /// <summary>
    /// The points in clockwise order from position 0, for display. With the default settings, a ring of 1,000 nodes has 256,000 points.
    /// </summary>
    public IEnumerable<RingPoint> Points => Enumerable.Range(0, PointCount).Select(i => _points![i]);

    /// <summary>Builds a ring from members in any order. Returns <see cref="Empty"/> if there are no members.</summary>
    /// <param name="members">The nodes, with unique names and weights of 1 to 100.</param>
    /// <param name="pointsPerWeight">
    /// The number of points for each unit of weight, from 1 to 4,096. More points spread keys more evenly, and use more memory.
    /// </param>
    /// <exception cref="ArgumentException">A name is empty or duplicated, or a number is out of range.</exception>
    public static Ring Build(IEnumerable<RingMember> members, int pointsPerWeight)
    {
        ArgumentNullException.ThrowIfNull(members);
        if (pointsPerWeight is < 1 or > MaxPointsPerWeight)
        {
            throw new ArgumentOutOfRangeException(
                nameof(pointsPerWeight),
                $"The points per weight are {pointsPerWeight}; they must be 1 to {MaxPointsPerWeight}.");
        }

        var sorted = RingMember.Sorted(members);
        if (sorted.Length == 0)
        {
            return Empty;
        }

        var digest = RingHash.DigestOf(sorted, pointsPerWeight);
        return new Ring(sorted, digest, RingPlacement.Points(sorted, pointsPerWeight));
    }

    /// <summary>Returns the position of a key on the ring.</summary>
    /// <param name="key">The key, which must have 1 to 1,024 bytes in UTF-8.</param>
    /// <exception cref="ArgumentException">The key is empty or too long.</exception>
    public static ulong PositionOf(string key) => RingKey.PositionOf(key);

    /// <summary>Returns the position of a UTF-8 encoded key. The position is the same as for the equivalent string.</summary>
    /// <param name="utf8">The key, which must have 1 to 1,024 bytes.</param>
    /// <exception cref="ArgumentException">The key is empty or too long.</exception>
    public static ulong PositionOf(ReadOnlySpan<byte> utf8) => RingKey.PositionOf(utf8);

    /// <summary>Returns the owner of a position, as an index into <see cref="Members"/>.</summary>
    /// <exception cref="InvalidOperationException">The ring is empty.</exception>
    public int OwnerAt(ulong position)
    {
        var points = _points ?? throw EmptyRingFault();
        return points.MemberOf(points.FirstAt(position));
    }

    /// <summary>
    /// Writes the preference list of a position. The list has the owner first, followed by the other nodes in clockwise order.
    /// </summary>
    /// <param name="position">The position of a key.</param>
    /// <param name="list">Receives indexes into <see cref="Members"/>. Entries beyond the returned count stay unchanged.</param>
    /// <returns>The number of entries written: the smaller of the list's length and the number of members.</returns>
    /// <exception cref="InvalidOperationException">The ring is empty.</exception>
    public int PreferenceListAt(ulong position, Span<int> list)
    {
        var points = _points ?? throw EmptyRingFault();
        var wanted = list[..Math.Min(list.Length, Members.Length)];
        return RingWalk.Collect(points, points.FirstAt(position), Members.Length, wanted);
    }

    /// <summary>Returns the fraction of the ring that a member owns, from 0 to 1. The fractions of all members add up to 1.</summary>
    /// <param name="member">An index into <see cref="Members"/>.</param>
    public double ShareOf(int member)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(member);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(member, _shares.Length);
        return _shares[member];
    }

    private static InvalidOperationException EmptyRingFault() =>
        new("The ring is empty: no member offers the service, so the key has no owner.");
}
