using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// Decides when this node may serve the keys of one strict service. Immutable: methods return the next state. Peers must receive
/// <see cref="ToPublish"/>. For the proof that no two nodes ever serve one key, see
/// <c>docs/internals/decisions/0008-release-before-gain.md</c>.
/// </summary>
internal sealed partial record Handover
{
    /// <summary>Limits memory: a node that takes more rings without settling keeps no keys, and waits for each of them.</summary>
    private const int MaxRecentRings = 16;

    private readonly NodeIdentity _self;
    private readonly bool _releaseBeforeGain;
    private IncarnationRing _ring;

    // From the ring of the last settlement to the current one; empty: no key is kept.
    private ImmutableArray<IncarnationRing> _recentRings = [];
    private ImmutableHashSet<NodeIdentity> _present = []; // the other members that offer the service, whatever their status
    private ImmutableHashSet<NodeIdentity> _departed = []; // nodes that left a ring, and may still be active
    private ImmutableHashSet<NodeIdentity> _cleared = []; // present members that left a ring, and are not active
    private ImmutableDictionary<NodeIdentity, RingState> _peerStates = ImmutableDictionary<NodeIdentity, RingState>.Empty;
    private long _highestTerm;
    private bool _hasSettled;
    private NodeIdentity? _missing; // a partner that did not agree when all were last checked; null if all did, or none was checked
    private bool _hasLeft; // this node will never be on a ring again
    private BusyKeys? _busy; // keys that others own now and that still run calls here; null if unknown or too many

    private Handover(string service, NodeIdentity self, long firstTerm, bool releaseBeforeGain)
    {
        Service = service;
        _self = self;
        _ring = IncarnationRing.Of(null, self);
        _highestTerm = firstTerm;
        _releaseBeforeGain = releaseBeforeGain;
    }

    public string Service { get; }

    public NodeIdentity Self => _self;

    /// <summary>The number of rings that this node has applied; 0 before the first.</summary>
    public int Rings { get; private init; }

    /// <summary>The term of the current ring. All nodes with the same ring converge on the same term.</summary>
    public long RingTerm { get; private init; }

    /// <summary>The term for requests: that of the last settlement. For one key it only grows.</summary>
    public long Term { get; private init; }

    /// <summary>Whether this node may serve every key that it owns on the current ring.</summary>
    public bool IsSettled { get; private init; }

    /// <summary>The state to publish to peers.</summary>
    public RingState ToPublish =>
        new(Service, _ring.Digest, RingTerm, IsReleased) { Busy = IsReleased || !IsPartlyReleased ? null : _busy };

    /// <summary>Removed nodes that may still serve keys; see <see cref="WithFenceExpired"/>.</summary>
    public IEnumerable<NodeIdentity> Unfenced => _departed.Except(_present);

    /// <summary>The nodes that the settlement waits for.</summary>
    public IEnumerable<NodeIdentity> Awaited => IsSettled ? [] : _departed.Union(Partners.Where(node => !Agrees(node)));

    /// <summary>
    /// Whether this node, which is leaving, must still be heard. Nodes that stay may report a higher term than it has, and take its keys only
    /// when it has repeated its release with that term; or else when its lease has lapsed.
    /// </summary>
    public bool IsHandingOver => _ring.HasSelf ? _ring.Incarnations.Length > 1 : _hasLeft && !_ring.Incarnations.All(Agrees);

    private bool IsReleased => _busy is { Positions.IsEmpty: true } && (_hasLeft
        ? _departed.All(node => _present.Contains(node) && WaitsFor(node))
        : _departed.IsEmpty);

    /// <summary>
    /// The nodes that must have applied the current ring. Before the first settlement, these are all known members: nodes that start at the
    /// same time may see each other join in any order.
    /// </summary>
    private IEnumerable<NodeIdentity> Partners => _hasSettled
        ? _ring.Incarnations.Where(node => node != _self)
        : _present.Union(_ring.Incarnations).Except(_departed).Except(_cleared).Remove(_self);

    /// <param name="service">The service's name.</param>
    /// <param name="self">This node.</param>
    /// <param name="firstTerm">
    /// Terms start above this: milliseconds of the wall clock, so that a restarted cluster continues with higher terms.
    /// </param>
    /// <param name="releaseBeforeGain">False only in tests.</param>
    public static Handover Of(string service, NodeIdentity self, long firstTerm = 0, bool releaseBeforeGain = true) =>
        new(service, self, firstTerm, releaseBeforeGain);

    /// <summary>Returns whether this node may serve the key at a position. Allocates nothing.</summary>
    public KeyOwnership OwnershipAt(ulong position)
    {
        if (!_ring.Owns(position))
        {
            return KeyOwnership.NotOwner;
        }

        return IsSettled || KeptSinceSettlement(position) || _withheld?.Contains(position) == false
            ? KeyOwnership.Serve
            : KeyOwnership.Gaining;
    }

    /// <summary>
    /// Returns the other nodes that may serve the key at a position at this moment; null if that is not known.
    /// </summary>
    /// <remarks>
    /// While this node is on the rings and holds its lease, no other node gains a key without its report. So each such node owned the key
    /// on a ring that this node has reported since it last settled. Before it was on a ring, others did not need its report.
    /// </remarks>
    public IReadOnlyCollection<NodeIdentity>? RivalsAt(ulong position)
    {
        if (_recentRings.IsEmpty || _hasLeft || _recentRings.Any(ring => !ring.HasSelf))
        {
            return null;
        }

        var owner = _ring.OwnerAt(position);
        var rivals = new HashSet<NodeIdentity>(1);
        foreach (var ring in _recentRings)
        {
            if (ring.OwnerAt(position) is { } former && former != _self && (former == owner || MayHoldKeysOfOthers(former)))
            {
                rivals.Add(former);
            }
        }

        return rivals;
    }

    /// <summary>
    /// Returns the same as <see cref="RivalsAt"/>. If that is not known, because this node has just joined the ring, returns the key's
    /// owner and all nodes that the settlement waits for. Returns null if this node is not on the ring.
    /// </summary>
    public IEnumerable<NodeIdentity>? GetRivalsOrAwaited(ulong position) =>
        RivalsAt(position) ?? (_ring.HasSelf && !_hasLeft ? Awaited.Append(_ring.OwnerAt(position)!).Where(node => node != _self) : null);

    /// <summary>
    /// Applies a membership change, or the first membership. If the ring is a different one, this node must stop serving keys
    /// that it does not own there: see <see cref="WithWorkStopped"/>.
    /// </summary>
    /// <param name="ring">The ring of this view.</param>
    /// <param name="present">All members that offer the service, whatever their status.</param>
    /// <param name="leaving">Those of them that were Up once and never will be again; may include this node.</param>
    public Handover WithRing(
        IncarnationRing ring, ImmutableHashSet<NodeIdentity> present, ImmutableHashSet<NodeIdentity> leaving)
    {
        var others = present.Remove(_self);
        var left = _hasSettled ? _departed : _departed.Union(leaving.Intersect(others).Except(_cleared));
        var hasLeft = _hasLeft || (_ring.HasSelf && !ring.HasSelf) || leaving.Contains(_self);
        if (ring.Digest == _ring.Digest)
        {
            return (this with
            {
                _present = others,
                _departed = left,
                _cleared = _cleared.Intersect(others),
                _missing = null,
                _silent = null,
                _hasLeft = hasLeft,
            }).Evaluated();
        }

        var departed = left.Union(_ring.Incarnations).Except(ring.Incarnations).Remove(_self);
        var term = Math.Max(RingTerm, _highestTerm) + 1;
        return (this with
        {
            _ring = ring,
            _recentRings = _recentRings.IsEmpty || _recentRings.Length == MaxRecentRings ? [] : _recentRings.Add(ring),
            _present = others,
            _departed = departed,
            _cleared = _cleared.Intersect(others),
            _peerStates = _peerStates.RemoveRange(_peerStates.Keys.Where(node => !others.Contains(node) && !departed.Contains(node))),
            _highestTerm = term,
            _busy = null,
            _withheld = null,
            _silent = null,
            _missing = null,
            _hasLeft = hasLeft,
            RingTerm = term,
            Rings = Rings + 1,
            IsSettled = false,
        }).Evaluated();
    }

    /// <summary>
    /// Records the keys that still run calls here although other nodes own them on the ring with this number; see <see cref="Rings"/>. The
    /// set only shrinks.
    /// </summary>
    public Handover WithWorkStopped(int rings, BusyKeys busy) =>
        rings == Rings && !busy.Equals(_busy) ? (this with { _busy = busy }).Evaluated() : this;

    /// <summary>
    /// Applies a peer's ring state. A state that arrives before the peer is a known member must be applied again afterwards.
    /// </summary>
    public Handover WithPeerState(NodeIdentity peer, RingState state)
    {
        if (_peerStates.TryGetValue(peer, out var before) && before == state)
        {
            return this; // repeated each second
        }

        var updated = this with { _highestTerm = Math.Max(_highestTerm, state.Term) };
        if (!_present.Contains(peer) && !_departed.Contains(peer))
        {
            return updated;
        }

        // All nodes adopt the highest term reported for the current ring. This distinguishes current reports from earlier ones
        // about the same ring, made before a different ring in between.
        var isCurrent = state.Digest == _ring.Digest;
        return (updated with
        {
            _peerStates = _peerStates.SetItem(peer, state),
            RingTerm = isCurrent ? Math.Max(RingTerm, state.Term) : RingTerm,
        }).Evaluated();
    }

    /// <summary>Records that a removed node can't serve a key any more.</summary>
    public Handover WithFenceExpired(NodeIdentity node) =>
        _departed.Contains(node) && !_present.Contains(node)
            ? (this with { _departed = _departed.Remove(node) }).Evaluated()
            : this;

    /// <summary>If two nodes leave at once, only one waits for the other; otherwise both would wait forever.</summary>
    private bool WaitsFor(NodeIdentity node) => string.CompareOrdinal(node.ToString(), _self.ToString()) > 0;

    private bool KeptSinceSettlement(ulong position)
    {
        foreach (var ring in _recentRings)
        {
            if (!ring.Owns(position))
            {
                return false;
            }
        }

        return !_recentRings.IsEmpty;
    }

    /// <summary>Whether a node may still serve keys that it does not own on the current ring.</summary>
    private bool MayHoldKeysOfOthers(NodeIdentity node) =>
        _ring.Incarnations.Contains(node) ? !Agrees(node) : _departed.Contains(node);

    private bool Agrees(NodeIdentity node) =>
        _peerStates.TryGetValue(node, out var state)
        && state.Digest == _ring.Digest && state.Term == RingTerm && state.Released;

    /// <summary>
    /// Updates the settlement. A settled ring stays settled: what each peer reported about it
    /// was true after this node had applied it.
    /// </summary>
    private Handover Evaluated()
    {
        var cleared = _departed.Where(Agrees).ToArray();
        var next = cleared.Length == 0
            ? this
            : this with { _departed = _departed.Except(cleared), _cleared = _cleared.Union(cleared) };
        if (next.Rings == 0 || (_releaseBeforeGain && !next.IsReleased))
        {
            return next.PartlyEvaluated();
        }

        if (next.FirstMissing() is { } missing)
        {
            return (next._missing == missing ? next : next with { _missing = missing }).PartlyEvaluated();
        }

        return next with
        {
            _hasSettled = true,
            _recentRings = [next._ring],
            _withheld = null,
            _missing = null,
            IsSettled = true,
            Term = next.RingTerm,
        };
    }

    /// <summary>Returns a partner that does not agree; null if all do.</summary>
    /// <remarks>
    /// Checks all partners again only when the missing one agrees: a ring of N nodes causes N reports, and a full check for each
    /// would cost N × N. The partners change only with membership, which resets the missing one.
    /// </remarks>
    private NodeIdentity? FirstMissing() => !_releaseBeforeGain ? null
        : _missing is { } known && !Agrees(known) ? known
        : Partners.FirstOrDefault(node => !Agrees(node));
}
