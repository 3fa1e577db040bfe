using System.Collections.Immutable;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>A ring together with the incarnations of its nodes. Immutable.</summary>
/// <remarks>
/// Unlike the digest of <see cref="Membership.Ring"/>, this one's digest depends on the incarnations. After a node's restart the
/// ring is the same, but reports about it from before the restart are void.
/// </remarks>
internal sealed class IncarnationRing
{
    private readonly Ring _ring;
    private readonly int _own; // this node's index on the ring; -1 if it is not on it

    private IncarnationRing(Ring ring, ImmutableArray<NodeIdentity> starts, NodeIdentity self)
    {
        _ring = ring;
        _own = starts.IndexOf(self);
        Incarnations = starts;
        Digest = DigestOf(ring, starts);
    }

    /// <summary>The incarnations of the ring's members, in the same order.</summary>
    public ImmutableArray<NodeIdentity> Incarnations { get; }

    /// <summary>Equal on all nodes whose rings have the same incarnations and weights.</summary>
    public ulong Digest { get; }

    /// <summary>Whether this node is on the ring.</summary>
    public bool HasSelf => _own >= 0;

    public static IncarnationRing Of(Ring ring, ImmutableArray<NodeIdentity> starts, NodeIdentity self) =>
        new(ring, starts, self);

    /// <summary>Returns a service's ring; the empty one if no member offers the service.</summary>
    public static IncarnationRing Of(ServiceView? service, NodeIdentity self) => service is null
        ? new IncarnationRing(Ring.Empty, [], self)
        : new IncarnationRing(service.Ring, IncarnationsOf(service), self);

    /// <summary>Returns the digest that nodes publish for a strict service.</summary>
    public static ulong DigestOf(ServiceView service) => DigestOf(service.Ring, IncarnationsOf(service));

    /// <summary>Whether this node owns a position.</summary>
    public bool Owns(ulong position) => _own >= 0 && _ring.OwnerAt(position) == _own;

    /// <summary>Returns the owner of a position; null if the ring is empty.</summary>
    public NodeIdentity? OwnerAt(ulong position) => Incarnations.IsEmpty ? null : Incarnations[_ring.OwnerAt(position)];

    private static ImmutableArray<NodeIdentity> IncarnationsOf(ServiceView service) =>
        [.. service.Members.Select(member => new NodeIdentity(member.Name, member.Incarnation))];

    private static ulong DigestOf(Ring ring, ImmutableArray<NodeIdentity> starts)
    {
        int[] incarnations = [.. starts.Select(start => start.Incarnation)];
        return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(incarnations.AsSpan()), (long)ring.Digest);
    }
}
