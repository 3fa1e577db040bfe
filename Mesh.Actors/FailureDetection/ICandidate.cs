namespace Mesh.FailureDetection;

/// <summary>
/// A target that a route can choose, as this node sees it: a node of the cluster or an instance of an upstream. Thread-safe.
/// </summary>
internal interface ICandidate
{
    /// <summary>Stable name that determines its place on the ring.</summary>
    string Name { get; }

    /// <summary>Whether routes avoid it.</summary>
    bool IsSuspect { get; }

    /// <summary>Whether it is strongly suspect: no connection, or phi at its threshold. Routes to keyed actors avoid only these.</summary>
    bool IsSilent { get; }

    /// <summary>Whether it is leaving, and should get new work only if no other candidate can take it.</summary>
    bool IsDraining => false;

    /// <summary>Whether a pause of this node could explain the suspicion, so that routes ignore it when they fail open.</summary>
    bool IsWeaklySuspect => IsSuspect && !IsSilent;

    /// <summary>This node's suspicion of it, with the evidence.</summary>
    Suspicion Suspicion { get; }

    /// <summary>Requests sent to it that are unanswered.</summary>
    int InFlight { get; }
}
