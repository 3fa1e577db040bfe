using System.Collections.Concurrent;
using Mesh.Primitives;

namespace Mesh.Membership;

/// <summary>
/// The latest state received from one incarnation of a peer, about itself and its rings. Reading is
/// thread-safe; receiving is for one thread at a time.
/// </summary>
internal sealed class PeerReport
{
    /// <summary>More services than a node can offer.</summary>
    public const int MaxRings = 1_024;

    private const long Never = long.MinValue;

    private readonly ConcurrentDictionary<string, Received<RingState>> _rings = new(StringComparer.Ordinal);
    private Box? _node;
    private long _directAt = Never;
    private long _confirmedAt = Never;
    private long _anyAt;

    /// <summary>
    /// When a message of the peer last arrived, from itself or as a new state relayed by others, on the monotonic clock.
    /// </summary>
    public TimeSpan LastReceivedAt => new(Volatile.Read(ref _anyAt));

    /// <summary>When the peer itself last sent anything; null if others relayed all of it.</summary>
    public TimeSpan? DirectAt => MomentOf(Volatile.Read(ref _directAt));

    /// <summary>When the peer itself last confirmed that its state is unchanged; null if it never did.</summary>
    public TimeSpan? ConfirmedAt => MomentOf(Volatile.Read(ref _confirmedAt));

    /// <summary>Whether this node has seen the peer as a member. Only for the receiving thread.</summary>
    public bool WasMember { get; set; }

    /// <summary>The peer's state about itself; null if none was received.</summary>
    public Received<NodeState>? Node => Volatile.Read(ref _node)?.Value;

    /// <summary>The states of the peer's rings.</summary>
    public IEnumerable<Received<RingState>> Rings => _rings.Values;

    /// <summary>Returns the state of a service's ring; null if none was received.</summary>
    public Received<RingState>? RingOf(string service) => _rings.TryGetValue(service, out var received) ? received : null;

    /// <summary>
    /// Stores a received state, unless a newer one is known. A state with a known version
    /// is stored only if the peer itself sent it.
    /// </summary>
    /// <returns>The previous state.</returns>
    /// <exception cref="WireProtocolException">The peer reported more services than a node can offer.</exception>
    public Received<RingState>? Receive(in Versioned<RingState> update, TimeSpan now, bool isDirect)
    {
        var before = RingOf(update.State.Service);
        if (before is null && _rings.Count >= MaxRings)
        {
            throw new WireProtocolException($"a node reported more than {MaxRings} services");
        }

        if (Accepts(update.Number, before?.Number, isDirect, now))
        {
            _rings[update.State.Service] = new Received<RingState>(update.State, now, update.Number);
        }

        return before;
    }

    /// <inheritdoc cref="Receive(in Versioned{RingState}, TimeSpan, bool)"/>
    public Received<NodeState>? Receive(in Versioned<NodeState> update, TimeSpan now, bool isDirect)
    {
        var before = Node;
        if (Accepts(update.Number, before?.Number, isDirect, now))
        {
            Volatile.Write(ref _node, new Box(new Received<NodeState>(update.State, now, update.Number)));
        }

        return before;
    }

    /// <summary>Records that the peer itself confirmed its state as unchanged.</summary>
    public void Confirm(TimeSpan now)
    {
        Touch(now, isDirect: true);
        Volatile.Write(ref _confirmedAt, now.Ticks);
    }

    /// <summary>Records that a message of the peer arrived.</summary>
    public void Touch(TimeSpan now, bool isDirect)
    {
        Volatile.Write(ref _anyAt, now.Ticks);
        if (isDirect)
        {
            Volatile.Write(ref _directAt, now.Ticks);
        }
    }

    /// <summary>
    /// Returns whether a state replaces the known one. A repeated state that others relay does not show that the peer is alive.
    /// </summary>
    private bool Accepts(ulong number, ulong? known, bool isDirect, TimeSpan now)
    {
        var replaces = known is null || number > known || (isDirect && number == known);
        if (isDirect || replaces)
        {
            Touch(now, isDirect);
        }

        return replaces;
    }

    private static TimeSpan? MomentOf(long ticks) => ticks == Never ? null : new TimeSpan(ticks);

    // A struct of this size can't be replaced atomically.
    private sealed record Box(Received<NodeState> Value);
}
