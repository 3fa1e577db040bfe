using Mesh.FailureDetection;

namespace Mesh;

/// <summary>The state of one peer (another node) as this node sees it.</summary>
/// <param name="Node">The peer's name.</param>
/// <param name="Connected">Whether this node has a connection to the peer.</param>
/// <param name="Suspicion">This node's assessment of the peer's health.</param>
/// <param name="InFlight">The number of requests sent to the peer that are waiting for a reply.</param>
/// <param name="RoundTrip">The smoothed round-trip time, or null before the first ping response.</param>
/// <param name="KnownFor">
/// The time since this node learned of the peer's current incarnation. Each start of a node is a new incarnation.
/// </param>
public sealed record PeerState(
    string Node,
    bool Connected,
    Suspicion Suspicion,
    int InFlight,
    TimeSpan? RoundTrip,
    TimeSpan KnownFor)
{
    /// <summary>
    /// The level of processor starvation that the peer reports. The value is 1 if the peer is not starved or has reported nothing.
    /// </summary>
    public int Doubt { get; init; } = 1;

    /// <summary>Whether the peer reports that it is leaving the cluster and accepts no new work.</summary>
    public bool IsDraining { get; init; }
}
