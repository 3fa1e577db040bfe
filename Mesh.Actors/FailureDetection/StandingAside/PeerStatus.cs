using Mesh.Primitives;

namespace Mesh.FailureDetection;

/// <summary>What this replica knows about a peer with which it has a connection in either direction.</summary>
/// <param name="Node">The peer.</param>
internal sealed record PeerStatus(NodeIdentity Node)
{
    public ReplicaStatus Status { get; init; } = ReplicaStatus.None;

    /// <summary>When a ping or a pong last showed that the status is current, as monotonic time; null if none has.</summary>
    public TimeSpan? ConfirmedAt { get; init; }

    /// <summary>The number of this replica's newest status that the peer has applied.</summary>
    public ulong Seen { get; init; }

    /// <summary>What the peer reports about the connections to this replica.</summary>
    public Reach ReachOfThisNode { get; init; }

    /// <summary>Whether the peer has announced its shutdown.</summary>
    public bool IsDraining { get; init; }
}
