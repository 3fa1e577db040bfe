using System.Collections.Immutable;

namespace Mesh.Membership;

/// <summary>The state that this node publishes about itself and its rings, with versions. Thread-safe.</summary>
internal sealed class LocalReport
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Versioned<RingState>> _rings = new(StringComparer.Ordinal);
    private ImmutableArray<Versioned<RingState>>? _snapshot; // of _rings; null after a change
    private Box _node = new(new(NodeState.Well, 1));
    private long _lastNumber = 1;

    /// <summary>The state of the node itself.</summary>
    public Versioned<NodeState> Node => Volatile.Read(ref _node).Report;

    /// <summary>The states of its rings. Each later change has a higher number than all of these.</summary>
    public ImmutableArray<Versioned<RingState>> Rings
    {
        get
        {
            lock (_gate)
            {
                return _snapshot ??= [.. _rings.Values];
            }
        }
    }

    /// <summary>Publishes a ring's state.</summary>
    /// <returns>Whether the state has changed.</returns>
    public bool Publish(in RingState state)
    {
        lock (_gate)
        {
            if (_rings.TryGetValue(state.Service, out var before) && before.State == state)
            {
                return false;
            }

            _rings[state.Service] = new(state, (ulong)Interlocked.Increment(ref _lastNumber));
            _snapshot = null;
            return true;
        }
    }

    /// <summary>Stops publishing the ring of a service.</summary>
    public void StopPublishing(string service)
    {
        lock (_gate)
        {
            _rings.Remove(service);
            _snapshot = null;
        }
    }

    /// <summary>Changes the state of the node itself.</summary>
    /// <returns>Whether the state has changed.</returns>
    public bool Publish(Func<NodeState, NodeState> change)
    {
        while (true)
        {
            var before = Volatile.Read(ref _node);
            var after = change(before.Report.State);
            if (ReferenceEquals(after, before.Report.State))
            {
                return false;
            }

            var number = after.MustRelayAfter(before.Report.State)
                ? (ulong)Interlocked.Increment(ref _lastNumber)
                : before.Report.Number;
            if (Interlocked.CompareExchange(ref _node, new Box(new(after, number)), before) == before)
            {
                return true;
            }
        }
    }

    // A struct of this size can't be replaced atomically.
    private sealed record Box(Versioned<NodeState> Report);
}
