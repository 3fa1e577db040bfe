using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>
/// Keys that still run calls on a node although another node owns them, as ring positions. Immutable, and compared by value.
/// </summary>
internal sealed class BusyKeys : IEquatable<BusyKeys>
{
    /// <summary>The most keys that a node lists. If there are more, all its former keys wait.</summary>
    public const int Most = 64;

    private BusyKeys(ImmutableArray<ulong> positions) => Positions = positions;

    /// <summary>No keys.</summary>
    public static BusyKeys None { get; } = new([]);

    /// <summary>Their positions, in ascending order and each once.</summary>
    public ImmutableArray<ulong> Positions { get; }

    /// <summary>Returns the keys; null if there are too many to list.</summary>
    public static BusyKeys? Of(IEnumerable<ulong> positions)
    {
        ImmutableArray<ulong> some = [.. positions.Distinct().Order()];
        return some.IsEmpty ? None : some.Length <= Most ? new(some) : null;
    }

    /// <summary>Returns the union of several sets, without a limit on its size.</summary>
    /// <param name="all">One set for each node.</param>
    /// <param name="within">Restricts the result to these keys; null for no restriction.</param>
    public static BusyKeys Union(IEnumerable<BusyKeys> all, BusyKeys? within) =>
        new([.. all.SelectMany(some => some.Positions).Where(position => within?.Contains(position) != false).Distinct().Order()]);

    /// <summary>Whether the key at a position is one of them. Allocates nothing.</summary>
    public bool Contains(ulong position) => Positions.BinarySearch(position) >= 0;

    public bool Equals(BusyKeys? other) => other is not null && Positions.AsSpan().SequenceEqual(other.Positions.AsSpan());

    public override bool Equals(object? obj) => Equals(obj as BusyKeys);

    public override int GetHashCode() => Positions.IsEmpty ? 0 : HashCode.Combine(Positions.Length, Positions[0], Positions[^1]);
}
