namespace Mesh.Workflows;

/// <summary>The phase of a workflow instance.</summary>
public enum WorkflowPhase
{
    /// <summary>The instance has not started, or was deleted after it had ended. A start that was sent may still be waiting.</summary>
    NotStarted,

    /// <summary>The instance runs steps, or waits.</summary>
    Running,

    /// <summary>The instance cannot continue until its code is corrected, or until an operator resumes it. Nothing is lost meanwhile.</summary>
    Blocked,

    /// <summary>The method has returned.</summary>
    Completed,

    /// <summary>The method has thrown a <see cref="MeshException"/>.</summary>
    Failed,

    /// <summary>The method has ended because the instance was cancelled.</summary>
    Cancelled,

    /// <summary>An operator, a caller or the timeout has ended the instance, without running its code.</summary>
    Terminated,
}
