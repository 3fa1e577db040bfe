namespace Mesh.FailureDetection;

/// <summary>A peer that the failure detector checks. Thread-safe.</summary>
internal interface IMonitoredPeer : ICandidate
{
    /// <summary>Sends a ping if one is due, and returns the current suspicion. Called only by the detector.</summary>
    /// <param name="now">The current monotonic time.</param>
    /// <param name="doubt">See <see cref="PeerMonitor.Doubt"/>.</param>
    Suspicion Check(TimeSpan now, double doubt);

    /// <summary>Whether the peer has not answered the latest ping yet.</summary>
    bool AwaitsPong { get; }

    /// <summary>Whether the peer leaves the cluster: it has no keys, and closes its connections a moment before it is removed.</summary>
    bool IsLeaving { get; }
}
