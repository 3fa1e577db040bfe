using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// Relays the states of other nodes in clusters where not all nodes have links to each other: see
/// <c>docs/internals/decisions/0012-sparse-links.md</c>.
/// </summary>
internal sealed partial class StateGossip
{
    /// <summary>
    /// The most incarnations outside the cluster for which relayed states are kept: those that were removed, and
    /// those that this node has not seen join yet.
    /// </summary>
    public const int MaxOthers = 1_024;

    private static readonly TimeSpan DirectFor = TimeSpan.FromMinutes(1);

    private readonly StateDigest _digest = new(); // over the relayed states of members, without this node's own
    private readonly HashSet<StateKey> _pendingRelays = [];
    private readonly ConcurrentDictionary<NodeIdentity, PeerReport> _directPeers = new(); // peers that recently sent something themselves
    private volatile NodeIdentity _self = new(string.Empty, 0);
    private int _isSignalled; // 1 from the first pending state until they are taken

    /// <summary>Raised when there are states to relay, on the thread that received them; see <see cref="TakePendingRelays"/>.</summary>
    public event Action? RelaysPending;

    /// <summary>This incarnation of this node. States that others relay about it are ignored.</summary>
    public NodeIdentity Self
    {
        get => _self;
        set => _self = value;
    }

    /// <summary>Whether this node relays received states: not while all nodes have links to each other.</summary>
    public bool IsRelaying { get; set; }

    /// <summary>The digest of all relayed states that this node has, including its own.</summary>
    public StateDigest Digest
    {
        get
        {
            lock (_gate)
            {
                return DigestWithOwn();
            }
        }
    }

    /// <summary>The members that send this node their own state, over their own connections; sorted by name.</summary>
    public IEnumerable<(NodeIdentity Peer, PeerReport States)> DirectPeers
    {
        get
        {
            var oldest = clock.Monotonic() - DirectFor;
            foreach (var (peer, states) in _directPeers)
            {
                if (states.DirectAt < oldest)
                {
                    _directPeers.TryRemove(peer, out _);
                }
            }

            return _directPeers.Where(peer => _members.Contains(peer.Key))
                .OrderBy(peer => peer.Key.Name, StringComparer.Ordinal)
                .ThenBy(peer => peer.Key.Incarnation)
                .Select(peer => (peer.Key, peer.Value));
        }
    }

    /// <summary>
    /// Receives a state from the node that published it, or from a member that relays it. A relayed state is ignored unless it is new.
    /// </summary>
    /// <exception cref="WireProtocolException">The origin reported more services than a node can offer.</exception>
    public void Receive(NodeIdentity sender, in RelayedState<RingState> received)
    {
        var (origin, update) = received;
        lock (_gate)
        {
            if (!Accepts(sender, origin, out var report)
                || !(Track(origin, report, update, report.Receive(update, clock.Monotonic(), sender == origin)) && report.WasMember)
                && sender != origin)
            {
                return;
            }
        }

        _ringWatchers.GetValueOrDefault(update.State.Service)?.Invoke(origin);
        SignalPendingRelays();
    }

    /// <inheritdoc cref="Receive(NodeIdentity, in RelayedState{RingState})"/>
    public void Receive(NodeIdentity sender, in RelayedState<NodeState> received)
    {
        var (origin, update) = received;
        lock (_gate)
        {
            if (!Accepts(sender, origin, out var report)
                || !(Track(origin, report, update, report.Receive(update, clock.Monotonic(), sender == origin)) && report.WasMember)
                && sender != origin)
            {
                return;
            }
        }

        NodeReceived?.Invoke(origin, update.State);
        SignalPendingRelays();
    }

    /// <summary>Receives a peer's digest, which also confirms that the peer's own state is unchanged.</summary>
    /// <returns>
    /// The sums to reply with if this node has other states; null if it has the same, or if the peer is not a member.
    /// </returns>
    public ulong[]? ReceiveDigest(NodeIdentity peer, ulong whole)
    {
        lock (_gate)
        {
            if (!_members.Contains(peer))
            {
                return null;
            }

            DirectReportOf(peer).Confirm(clock.Monotonic());
            var own = DigestWithOwn();
            return own.Whole == whole ? null : own.Sums;
        }
    }

    /// <summary>Returns the keys of the states to relay since the last call.</summary>
    public StateKey[] TakePendingRelays()
    {
        lock (_gate)
        {
            Volatile.Write(ref _isSignalled, 0);
            StateKey[] keys = [.. _pendingRelays];
            _pendingRelays.Clear();
            return keys;
        }
    }

    /// <summary>Returns the keys of the states to send to a peer with these sums, without this node's own.</summary>
    public StateKey[] DifferingFrom(ReadOnlySpan<ulong> sums)
    {
        lock (_gate)
        {
            var mask = DigestWithOwn().DifferingFrom(sums);
            return mask == 0 ? [] :
            [
                .. _peers.Where(peer => peer.Value.WasMember && (mask >> StateDigest.BucketOf(peer.Key) & 1) != 0)
                    .SelectMany(peer => StateKey.Of(peer.Key, peer.Value)),
            ];
        }
    }

    /// <summary>Returns the current state of a key, to be relayed; null if it is unknown.</summary>
    public RelayedState<RingState>? RelayedRing(in StateKey key) =>
        RingOf(key.Origin, key.Service) is { State.IsRelayed: true } received
            ? new(key.Origin, new(received.State, received.Number))
            : null;

    /// <inheritdoc cref="RelayedRing"/>
    public RelayedState<NodeState>? RelayedNode(in StateKey key) => NodeOf(key.Origin) is { } received
        ? new(key.Origin, new(received.State.Aged(clock.Monotonic() - received.At), received.Number))
        : null;

    /// <summary>Whether a sender may report about a node: about itself always, about others only if it is a member.</summary>
    private bool Accepts(NodeIdentity sender, NodeIdentity origin, [NotNullWhen(true)] out PeerReport? report)
    {
        report = sender == origin ? DirectReportOf(origin) : MayRelay(sender, origin) ? ReportOf(origin) : null;
        return report is not null;
    }

    private bool MayRelay(NodeIdentity sender, NodeIdentity origin) =>
        _members.Contains(sender)
        && origin != _self
        && (_peers.ContainsKey(origin) || _members.Contains(origin) || _peers.Count < _members.Count + MaxOthers);

    private PeerReport DirectReportOf(NodeIdentity peer)
    {
        var states = ReportOf(peer);
        _directPeers.TryAdd(peer, states);
        return states;
    }

    /// <summary>Adds a received state to the digest and to the states to relay; returns whether it is new.</summary>
    private bool Track(NodeIdentity origin, PeerReport states, in Versioned<RingState> update, in Received<RingState>? before) =>
        update.Number > (before?.Number ?? 0)
        && Track(
            new StateKey(origin, update.State.Service),
            states,
            before is { State.IsRelayed: true } known ? known.Number : 0,
            update.State.IsRelayed ? update.Number : 0);

    private bool Track(NodeIdentity origin, PeerReport states, in Versioned<NodeState> update, in Received<NodeState>? before) =>
        update.Number > (before?.Number ?? 0)
        && Track(new StateKey(origin, StateKey.TheNode), states, before?.Number ?? 0, update.Number);

    private bool Track(in StateKey key, PeerReport states, ulong before, ulong after)
    {
        if (!key.Origin.CanBeRelayed)
        {
            return true;
        }

        if (_members.Contains(key.Origin))
        {
            _digest.Replace(key, before, after);
        }

        if (IsRelaying && states.WasMember && after > 0)
        {
            _pendingRelays.Add(key);
        }

        return true;
    }

    /// <summary>Removes the states of a forgotten node from the digest and from the states to relay.</summary>
    private void Untrack(NodeIdentity peer, PeerReport states)
    {
        foreach (var (key, number) in StateKey.WithVersions(peer, states))
        {
            _pendingRelays.Remove(key);
            if (_members.Contains(peer))
            {
                _digest.Replace(key, number, 0);
            }
        }
    }

    /// <summary>Remembers members that were just removed: their last states may still arrive, and must be relayed.</summary>
    private void TrackRemoved(FrozenSet<NodeIdentity> members)
    {
        foreach (var removed in _members.Where(member => !members.Contains(member) && member != _self))
        {
            var states = ReportOf(removed);
            states.WasMember = true;
            states.Touch(clock.Monotonic(), isDirect: false);
        }
    }

    /// <summary>Rebuilds the digest for these members.</summary>
    /// <returns>The new members whose states arrived before they joined.</returns>
    private NodeIdentity[] RebuildDigest(FrozenSet<NodeIdentity> members)
    {
        _members = members;
        _digest.Clear();
        var newMembers = new List<NodeIdentity>();
        foreach (var (peer, states) in _peers.Where(peer => members.Contains(peer.Key)))
        {
            foreach (var (key, number) in StateKey.WithVersions(peer, states))
            {
                _digest.Replace(key, 0, number);
                if (!states.WasMember && IsRelaying)
                {
                    _pendingRelays.Add(key);
                }
            }

            if (!states.WasMember)
            {
                states.WasMember = true;
                newMembers.Add(peer);
            }
        }

        return [.. newMembers];
    }

    private void RaiseReceived(NodeIdentity peer)
    {
        if (!_peers.TryGetValue(peer, out var states))
        {
            return;
        }

        foreach (var ring in states.Rings)
        {
            _ringWatchers.GetValueOrDefault(ring.State.Service)?.Invoke(peer);
        }

        if (states.Node is { } node)
        {
            NodeReceived?.Invoke(peer, node.State.Aged(clock.Monotonic() - node.At));
        }
    }

    private StateDigest DigestWithOwn()
    {
        var digest = _digest.Copy();
        digest.Replace(new StateKey(_self, StateKey.TheNode), 0, _own.Node.Number);
        foreach (var ring in _own.Rings.Where(ring => ring.State.IsRelayed))
        {
            digest.Replace(new StateKey(_self, ring.State.Service), 0, ring.Number);
        }

        return digest;
    }

    private void SignalPendingRelays()
    {
        bool isNew;
        lock (_gate)
        {
            isNew = _pendingRelays.Count > 0 && _isSignalled == 0;
            _isSignalled = isNew ? 1 : _isSignalled;
        }

        if (isNew)
        {
            RelaysPending?.Invoke();
        }
    }
}
