namespace Mesh.FailureDetection;

/// <summary>This node's assessment of a peer's health, and the reason for the assessment.</summary>
/// <param name="State">Whether the peer is healthy, suspect or not connected.</param>
/// <param name="Phi">The suspicion level of the phi accrual failure detector. The value is 0 or greater, and can be infinite.</param>
/// <param name="Cause">Why the peer is suspect, or <see cref="SuspicionCause.None"/> if the peer is not suspect.</param>
public readonly record struct Suspicion(SuspicionState State, double Phi, SuspicionCause Cause)
{
    /// <summary>Whether the peer is suspect. Routing avoids suspect peers.</summary>
    public bool IsSuspect => State == SuspicionState.Suspect;

    /// <summary>Whether the peer answers, and is suspect only because of its own report.</summary>
    internal bool IsStandingAside =>
        Cause is SuspicionCause.ThreadPoolStarved or SuspicionCause.StoreLost or SuspicionCause.StoreSlow or SuspicionCause.DataPortUnreachable;
}

/// <summary>The health of a peer as one node sees it.</summary>
public enum SuspicionState : byte
{
    /// <summary>The peer is healthy, and receives requests.</summary>
    Healthy = 0,

    /// <summary>
    /// The peer may have failed. The peer still owns its keys, but requests for those keys go to the next node on the preference list, or
    /// wait if the service has strict affinity.
    /// </summary>
    Suspect = 1,

    /// <summary>
    /// The peer's health is unknown, because this node has no connection to the peer. In a cluster with more than
    /// <c>mesh.links.full-mesh</c> members, a connection is opened when a request needs it, and the request waits for the connection.
    /// </summary>
    Unlinked = 2,
}

/// <summary>Why a peer is suspect.</summary>
public enum SuspicionCause : byte
{
    /// <summary>The peer is not suspect.</summary>
    None = 0,

    /// <summary>This node has not connected to the peer yet.</summary>
    NeverConnected = 1,

    /// <summary>The connection to the peer was lost.</summary>
    ConnectionLost = 2,

    /// <summary>The peer did not answer a ping in time.</summary>
    PingUnanswered = 3,

    /// <summary>The peer has been silent for so long that phi has reached <c>mesh.detection.phi-threshold</c>.</summary>
    PhiAboveThreshold = 4,

    /// <summary>This node has no connection to the peer, and the cluster considers the peer unreachable.</summary>
    Unreachable = 5,

    /// <summary>A health check failed. This cause applies only to instances of upstreams.</summary>
    CheckFailed = 6,

    /// <summary>The peer reports that its thread pool is starved, and leaves its stored keys to other replicas.</summary>
    ThreadPoolStarved = 7,

    /// <summary>The peer reports that it cannot reach the database, and leaves its stored keys to other replicas.</summary>
    StoreLost = 8,

    /// <summary>The peer reports that another replica cannot reach its data port, and leaves its stored keys to other replicas.</summary>
    DataPortUnreachable = 9,

    /// <summary>The peer reports that its connection to the database is slow, and leaves its stored keys to other replicas.</summary>
    StoreSlow = 10,
}
