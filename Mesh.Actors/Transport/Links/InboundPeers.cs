using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>The peers that have a connection to this node, and what their pings report. Thread-safe.</summary>
/// <remarks>A starved node cannot send pings, but the threads of these connections still receive the pings of its peers.</remarks>
internal sealed class InboundPeers(TimeProvider clock)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<NodeIdentity, Peer> _peers = [];

    public void OnConnected(NodeIdentity node)
    {
        lock (_gate)
        {
            _peers.TryAdd(node, new());
            _peers[node].Connections++;
        }
    }

    public void OnDisconnected(NodeIdentity node)
    {
        lock (_gate)
        {
            if (--_peers[node].Connections == 0)
            {
                _peers.Remove(node);
            }
        }
    }

    /// <param name="node">A connected peer.</param>
    /// <param name="isPoolHealthy">See <see cref="PingReport.IsPoolHealthy"/>.</param>
    public void OnPing(NodeIdentity node, bool? isPoolHealthy)
    {
        lock (_gate)
        {
            var peer = _peers[node];
            peer.IsOlderRelease = isPoolHealthy is null;
            peer.HealthyAt = isPoolHealthy == true ? clock.Monotonic() : peer.HealthyAt;
        }
    }

    public bool Contains(NodeIdentity node)
    {
        lock (_gate)
        {
            return _peers.ContainsKey(node);
        }
    }

    public PeerHealth[] GetHealth()
    {
        lock (_gate)
        {
            var now = clock.Monotonic();
            return [.. _peers.Select(peer => new PeerHealth(peer.Key, now - peer.Value.HealthyAt, peer.Value.IsOlderRelease))];
        }
    }

    private sealed class Peer
    {
        public int Connections { get; set; }

        public TimeSpan? HealthyAt { get; set; }

        public bool IsOlderRelease { get; set; }
    }
}
