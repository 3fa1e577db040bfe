using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Decides when a replica has waited long enough for the handover of a stored key. Immutable. Times are monotonic.</summary>
/// <remarks>
/// The handover needs all members to report the same ring, and each join starts it again. The time here counts for each key, from the ring
/// that gave the key to this node. A later ring therefore neither extends the wait of that key, nor shortens the wait of another.
/// </remarks>
internal sealed class HandoverLimit
{
    /// <summary>Enough for a former owner to learn of the ring, and to report a second later which keys it still works on.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>The wait for a node that reports unreleased keys without naming them, as it does until a removed node is fenced.</summary>
    public static readonly TimeSpan MaxWaitForUnnamedKeys = TimeSpan.FromSeconds(10);

    private readonly ImmutableArray<(IncarnationRing Ring, TimeSpan Since)> _rings; // newest first

    private HandoverLimit(ImmutableArray<(IncarnationRing, TimeSpan)> rings) => _rings = rings;

    public static HandoverLimit Empty { get; } = new([]);

    /// <summary>The nodes on the current ring.</summary>
    public ImmutableArray<NodeIdentity> Nodes => _rings.IsEmpty ? [] : _rings[0].Ring.Incarnations;

    /// <summary>Records the current ring, and forgets the rings that were replaced more than <see cref="MaxWaitForUnnamedKeys"/> ago.</summary>
    public HandoverLimit WithRing(IncarnationRing ring, TimeSpan now)
    {
        if (!_rings.IsEmpty && _rings[0].Ring.Digest == ring.Digest)
        {
            return this;
        }

        var recent = _rings.Count(entry => now - entry.Since < MaxWaitForUnnamedKeys);
        return new([(ring, now), .. _rings.Take(recent + 1)]);
    }

    /// <summary>Returns whether this node has owned a position for some time without a break.</summary>
    public bool HasOwned(ulong position, TimeSpan duration, TimeSpan now)
    {
        foreach (var (ring, since) in _rings)
        {
            if (!ring.Owns(position))
            {
                return false;
            }

            if (now - since >= duration)
            {
                return true;
            }
        }

        return false;
    }
}
