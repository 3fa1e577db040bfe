using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>Decides for which nodes a replica still waits before it serves a stored key that has moved. Immutable. Times are monotonic.</summary>
/// <remarks>
/// The handover needs all members to report the same ring, and each join starts it again. The time here counts for each key, from the ring
/// that gave the key to this node. A later ring therefore neither extends the wait of that key, nor shortens the wait of another.
/// </remarks>
internal sealed record HandoverLimit
{
    /// <summary>The wait for the complete handover. After it, a node only has to have released the key, on any recent ring.</summary>
    private static readonly TimeSpan MaxWaitForAgreement = TimeSpan.FromSeconds(1);

    /// <summary>Enough for a former owner to learn of the ring, and to report a second later which keys it still works on.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>The wait for a node that reports unreleased keys without naming them, as it does until a removed node is fenced.</summary>
    private static readonly TimeSpan MaxWaitForUnnamedKeys = TimeSpan.FromSeconds(10);

    private ImmutableArray<(IncarnationRing Ring, TimeSpan Since)> _rings = []; // newest first
    private ImmutableDictionary<NodeIdentity, Release> _releases = ImmutableDictionary<NodeIdentity, Release>.Empty;

    public static HandoverLimit Empty { get; } = new();

    /// <summary>Records the current ring, and forgets the rings that were replaced more than <see cref="MaxWaitForUnnamedKeys"/> ago.</summary>
    public HandoverLimit WithRing(IncarnationRing ring, TimeSpan now)
    {
        if (!_rings.IsEmpty && _rings[0].Ring.Digest == ring.Digest)
        {
            return this;
        }

        var recent = _rings.Count(entry => now - entry.Since < MaxWaitForUnnamedKeys);
        return this with
        {
            _rings = [(ring, now), .. _rings.Take(recent + 1)],
            _releases = _releases.RemoveRange(_releases.Keys.Where(node => !ring.Incarnations.Contains(node))),
        };
    }

    /// <summary>Records a peer's report. A report about a ring that this node does not have yet must be recorded again after that ring.</summary>
    public HandoverLimit WithReport(NodeIdentity peer, RingState report)
    {
        var before = _releases.GetValueOrDefault(peer);

        // A peer's reports name no keys for up to a second after each new ring, so its earlier report stays valid.
        var after = (report.Released ? BusyKeys.None : report.Busy) is { } busy
            ? new Release(_rings.Select(entry => entry.Ring).FirstOrDefault(ring => ring.Digest == report.Digest), busy, HasUnnamedKeys: false)
            : before with { HasUnnamedKeys = true };
        return after == before ? this : this with { _releases = _releases.SetItem(peer, after) };
    }

    /// <summary>Returns whether the key at a position still waits for a node that has not completed the handover.</summary>
    public bool WaitsFor(NodeIdentity node, ulong position, TimeSpan now)
    {
        var waited = GetTimeOwned(position, now);
        if (waited < MaxWaitForAgreement)
        {
            return true;
        }

        var release = _releases.GetValueOrDefault(node);
        if (release.Busy?.Contains(position) == true && _rings[0].Ring.Incarnations.Contains(node))
        {
            return true;
        }

        // A node that is still joining is on no ring, and has no keys.
        return waited < (release.HasUnnamedKeys ? MaxWaitForUnnamedKeys : MaxWait)
            && (release.HasUnnamedKeys || _rings.Any(entry => entry.Ring.Incarnations.Contains(node)))
            && MayOwn(node, position, release.Ring);
    }

    /// <summary>Returns for how long this node has owned a position without a break, as far as the recent rings show.</summary>
    private TimeSpan GetTimeOwned(ulong position, TimeSpan now) =>
        now - _rings.TakeWhile(entry => entry.Ring.Owns(position)).Select(entry => entry.Since).LastOrDefault(now);

    /// <summary>Returns whether a node owns a position on the ring that it has reported, or on a later one; true if that is unknown.</summary>
    private bool MayOwn(NodeIdentity node, ulong position, IncarnationRing? reported)
    {
        foreach (var (ring, _) in _rings)
        {
            if (ring.OwnerAt(position) == node)
            {
                return true;
            }

            if (ring == reported)
            {
                return false;
            }
        }

        return true;
    }

    /// <param name="Ring">The ring on which the peer has last released the keys of other nodes; null if this node has not had that ring.</param>
    /// <param name="Busy">The keys that the peer has last named as exceptions.</param>
    /// <param name="HasUnnamedKeys">Whether the peer has since reported unreleased keys without naming them.</param>
    private readonly record struct Release(IncarnationRing? Ring, BusyKeys? Busy, bool HasUnnamedKeys);
}
