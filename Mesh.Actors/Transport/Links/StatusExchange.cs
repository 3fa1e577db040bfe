using Mesh.FailureDetection;
using Mesh.Primitives;

namespace Mesh.Transport;

/// <summary>Exchanges statuses with the peers that have a connection in either direction. Thread-safe, and needs no pool thread.</summary>
/// <remarks>Each connection carries both statuses, so a replica with a blocked port is still heard, and learns that its port is blocked.</remarks>
/// <param name="clock">The node's clock.</param>
/// <param name="own">Has this replica's status.</param>
/// <param name="isReplica">Whether this node sends its status. With seeds, it does not.</param>
internal sealed class StatusExchange(TimeProvider clock, PublishedStandAside own, bool isReplica)
{
    /// <summary>As long as callers wait for a silent owner.</summary>
    private static readonly TimeSpan HoldValidFor = TimeSpan.FromSeconds(1.5);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeIdentity, Peer> _peers = [];

    /// <summary>Called when a peer's status may have changed. The peer is told afterward that the status has been applied.</summary>
    public Action<NodeIdentity>? Changed { get; set; }

    /// <summary>Adds a connection whose hello was accepted.</summary>
    public void Open(StatusChannel channel)
    {
        lock (_gate)
        {
            _peers.TryAdd(channel.Peer, new(new(channel.Peer)));
            _peers[channel.Peer].Channels.Add(channel);
        }

        SendChanges(channel.Peer);
    }

    /// <summary>Removes a connection. May be called more than once.</summary>
    public void Close(StatusChannel channel)
    {
        lock (_gate)
        {
            if (_peers.TryGetValue(channel.Peer, out var peer) && peer.Channels.Remove(channel) && peer.Channels.Count == 0)
            {
                _peers.Remove(channel.Peer);
            }
        }
    }

    public void OnEntry(StatusChannel channel, StatusEntry entry)
    {
        var before = Update(channel, known => known with
        {
            Status = entry.Status.Number > known.Status.Number ? entry.Status : known.Status,
            Seen = Math.Max(known.Seen, entry.Seen),
            ReachOfThisNode = entry.ReachOfReceiver,
        });
        if (before is null || (entry.Status.Number <= before.Status.Number && entry.Seen <= before.Seen && entry.ReachOfReceiver == before.ReachOfThisNode))
        {
            return;
        }

        Changed?.Invoke(channel.Peer);
        lock (_gate)
        {
            if (_peers.TryGetValue(channel.Peer, out var peer))
            {
                peer.Applied = Math.Max(peer.Applied, entry.Status.Number);
            }
        }

        SendChanges(channel.Peer);
    }

    /// <summary>Records that a ping or a pong has arrived. A change of the peer's status would have arrived before it.</summary>
    public void Confirm(StatusChannel channel) => Update(channel, known => known with { ConfirmedAt = clock.Monotonic() });

    /// <summary>Sends this replica's status over each connection that has not had it.</summary>
    public void SendChanges() => Array.ForEach(List(), peer => SendChanges(peer.Node));

    /// <summary>Returns whether a peer holds a key, and has just confirmed its status. Needs no link to that peer.</summary>
    public bool IsHeld(string service, ulong position)
    {
        lock (_gate)
        {
            foreach (var peer in _peers.Values)
            {
                if (peer.Known.Status.Holds(service, position) && clock.Monotonic() - peer.Known.ConfirmedAt < HoldValidFor)
                {
                    return true;
                }
            }

            return false;
        }
    }

    public bool HasInboundConnection(NodeIdentity node)
    {
        lock (_gate)
        {
            return _peers.TryGetValue(node, out var peer) && peer.Channels.Exists(static channel => channel.IsInbound);
        }
    }

    /// <summary>Returns null if the peer has no connection.</summary>
    public PeerStatus? Find(NodeIdentity node)
    {
        lock (_gate)
        {
            return _peers.GetValueOrDefault(node)?.Known;
        }
    }

    public PeerStatus[] List()
    {
        lock (_gate)
        {
            return [.. _peers.Values.Select(static peer => peer.Known)];
        }
    }

    /// <summary>Returns what was known before; null if this node is no replica, or the peer has no connection any more.</summary>
    private PeerStatus? Update(StatusChannel channel, Func<PeerStatus, PeerStatus> change)
    {
        lock (_gate)
        {
            if (!isReplica || !_peers.TryGetValue(channel.Peer, out var peer))
            {
                return null;
            }

            var before = peer.Known;
            peer.Known = change(before);
            return before;
        }
    }

    private void SendChanges(NodeIdentity node)
    {
        StatusChannel[] channels;
        ulong applied;
        lock (_gate)
        {
            if (!isReplica || !_peers.TryGetValue(node, out var peer))
            {
                return;
            }

            (channels, applied) = ([.. peer.Channels], peer.Applied);
        }

        foreach (var channel in channels)
        {
            channel.SendIfChanged(own, applied);
        }
    }

    private sealed class Peer(PeerStatus known)
    {
        public List<StatusChannel> Channels { get; } = [];

        public PeerStatus Known { get; set; } = known;

        /// <summary>The number of the peer's newest status for which <see cref="Changed"/> has returned.</summary>
        public ulong Applied { get; set; }
    }
}
