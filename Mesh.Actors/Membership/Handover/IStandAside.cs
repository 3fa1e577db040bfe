namespace Mesh.Membership;

/// <summary>Which keys this replica leaves to other replicas. <c>FailureDetection/StandingAside</c> decides that. Thread-safe.</summary>
internal interface IStandAside
{
    /// <summary>Whether the replica stands aside because it is shutting down.</summary>
    bool IsForDrain { get; }

    /// <summary>Whether the replica's thread pool runs new work promptly, and has done so for some seconds.</summary>
    bool IsPoolHealthy { get; }

    /// <summary>Increases whenever other replicas may begin or cease to change the keys that are active on this replica.</summary>
    int Changes { get; }

    /// <summary>Returns whether the replica leaves the keys of a service to other replicas.</summary>
    bool Covers(string service);
}
