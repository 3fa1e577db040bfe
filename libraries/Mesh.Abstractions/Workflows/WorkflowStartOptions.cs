namespace Mesh.Workflows;

/// <summary>The options of <see cref="IWorkflowControl{TInput}.StartAsync"/>.</summary>
public sealed record WorkflowStartOptions
{
    /// <summary>Whether an instance that has ended is replaced by a new run. The default is <see cref="WorkflowRestart.Never"/>.</summary>
    public WorkflowRestart Restart { get; init; }

    /// <summary>
    /// The time after which the run is terminated with <c>workflow-timed-out</c>, of at most 3,650 days. Nothing is compensated. With
    /// null, the timeout of the workflow applies, if it has one.
    /// </summary>
    public TimeSpan? Timeout { get; init; }
}

/// <summary>Says when a start replaces an instance that has ended. The earlier run's history, result and view are then deleted.</summary>
public enum WorkflowRestart
{
    /// <summary>The instance stays as it is.</summary>
    Never,

    /// <summary>The instance starts again if it has failed, or was cancelled or terminated.</summary>
    IfUnsuccessful,

    /// <summary>The instance starts again, however it has ended.</summary>
    IfEnded,
}
