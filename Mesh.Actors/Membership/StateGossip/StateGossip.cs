using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>The state that this node publishes to its peers, and the latest state received from each. Thread-safe.</summary>
/// <remarks>
/// The last state of a removed incarnation is kept for a while: nodes that gain its keys need it. For relayed
/// states, see <c>StateGossip.Relay.cs</c>.
/// </remarks>
internal sealed partial class StateGossip(TimeProvider clock)
{
    /// <summary>How long the state of a removed incarnation is kept after it was received.</summary>
    public static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(5);

    /// <summary>The most incarnations that are kept.</summary>
    public const int MaxPeers = 16_384;

    private readonly Lock _gate = new(); // held to receive, not to read
    private readonly ConcurrentDictionary<NodeIdentity, PeerReport> _peers = new();
    private readonly ConcurrentDictionary<string, Action<NodeIdentity>> _ringWatchers = new(StringComparer.Ordinal);
    private readonly LocalReport _own = new();
    private volatile FrozenSet<NodeIdentity> _members = [];

    /// <summary>Raised after a peer's state about itself has been stored, on the thread that received it.</summary>
    public event Action<NodeIdentity, NodeState>? NodeReceived;

    /// <summary>Raised when this node has new state to publish.</summary>
    public event Action? Changed;

    /// <summary>The ring states that this node publishes.</summary>
    public ImmutableArray<RingState> OwnRings => [.. _own.Rings.Select(update => update.State)];

    /// <summary>The state that this node publishes about itself.</summary>
    public NodeState Own => _own.Node.State;

    /// <summary>All states that this node publishes, with versions.</summary>
    public LocalReport OwnReport => _own;

    /// <summary>The number of incarnations with a known state.</summary>
    public int Peers => _peers.Count;

    /// <summary>Calls an action after a peer's state of one service's ring has been stored, on the thread that received it.</summary>
    public void WatchRing(string service, Action<NodeIdentity> onReceived) =>
        _ringWatchers.AddOrUpdate(service, onReceived, (_, others) => others + onReceived);

    /// <summary>Publishes the state of a service's ring.</summary>
    public void Publish(in RingState state)
    {
        if (_own.Publish(state))
        {
            Changed?.Invoke();
        }
    }

    /// <summary>Stops publishing the ring of a service that no member offers any more.</summary>
    public void StopPublishing(string service) => _own.StopPublishing(service);

    /// <summary>Changes the state that this node publishes about itself.</summary>
    public void Publish(Func<NodeState, NodeState> change)
    {
        if (_own.Publish(change))
        {
            Changed?.Invoke();
        }
    }

    /// <summary>Changes this node's doubt without sending a message. Peers get the doubt with the next state.</summary>
    public void SetDoubt(int doubt) => _own.Publish(state => state with { Doubt = doubt });

    /// <summary>Returns a peer's latest state of a service's ring; null if none was received.</summary>
    public Received<RingState>? RingOf(NodeIdentity peer, string service) =>
        _peers.TryGetValue(peer, out var report) ? report.RingOf(service) : null;

    /// <summary>Returns a peer's latest state about itself; null if none was received.</summary>
    public Received<NodeState>? NodeOf(NodeIdentity peer) => _peers.TryGetValue(peer, out var report) ? report.Node : null;

    /// <summary>Returns when a peer itself last sent anything, not relayed by others; null if it never did.</summary>
    public TimeSpan? LastReceivedAt(NodeIdentity peer) => _peers.TryGetValue(peer, out var report) ? report.DirectAt : null;

    /// <summary>Receives a state from the peer's own connection.</summary>
    /// <exception cref="WireProtocolException">The peer reported more services than a node can offer.</exception>
    public void Receive(NodeIdentity peer, in Versioned<RingState> update) => Receive(peer, new RelayedState<RingState>(peer, update));

    /// <summary>Receives a state from the peer's own connection.</summary>
    public void Receive(NodeIdentity peer, in Versioned<NodeState> update) => Receive(peer, new RelayedState<NodeState>(peer, update));

    /// <summary>Forgets incarnations that are not members and have sent nothing for <see cref="KeptFor"/>.</summary>
    /// <param name="members">All current members.</param>
    public void RetainMembers(FrozenSet<NodeIdentity> members)
    {
        NodeIdentity[] newMembers;
        lock (_gate)
        {
            TrackRemoved(members);
            var oldest = clock.Monotonic() - KeptFor;
            foreach (var (peer, report) in _peers)
            {
                if (!members.Contains(peer) && report.LastReceivedAt < oldest)
                {
                    Forget(peer);
                }
            }

            newMembers = RebuildDigest(members);
        }

        Array.ForEach(newMembers, RaiseReceived);
        SignalPendingRelays();
    }

    private PeerReport ReportOf(NodeIdentity peer)
    {
        if (_peers.TryGetValue(peer, out var known))
        {
            return known;
        }

        if (_peers.Count >= MaxPeers)
        {
            // The incarnation that was silent longest is forgotten, members last.
            Forget(_peers.MinBy(entry => (_members.Contains(entry.Key), entry.Value.LastReceivedAt)).Key);
        }

        var states = new PeerReport { WasMember = _members.Contains(peer) };
        _peers[peer] = states;
        return states;
    }

    private void Forget(NodeIdentity peer)
    {
        if (_peers.TryRemove(peer, out var states))
        {
            _directPeers.TryRemove(peer, out _);
            Untrack(peer, states);
        }
    }
}
