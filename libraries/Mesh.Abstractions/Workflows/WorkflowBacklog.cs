namespace Mesh.Workflows;

/// <summary>Counts what the instances of a workflow wait for, in the whole cluster.</summary>
internal interface IWorkflowBacklogs
{
    /// <exception cref="MeshException">This node does not have the workflow, or its store is unavailable.</exception>
    Task<WorkflowBacklog> GetAsync(string service, CancellationToken cancellationToken);
}

/// <summary>The running instances of a workflow. Each instance counts once, in the first group that applies.</summary>
/// <param name="ForWorker">The instances with a step that waits for a worker.</param>
/// <param name="ForLimit">The instances with a step that waits for a limit.</param>
/// <param name="Scheduled">The instances that only wait for a timer, a retry or a signal.</param>
/// <param name="Running">
/// The instances with a step, a call or a child in progress; null if unknown. This difference of counts is approximate under load.
/// </param>
internal sealed record WorkflowBacklog(WorkflowQueue ForWorker, WorkflowQueue ForLimit, long Scheduled, long? Running)
{
    /// <summary>Each count stops at this number.</summary>
    public const int MaxCount = 1_000_000;
}

/// <summary>The number of instances in a queue, and the longest wait among them.</summary>
internal readonly record struct WorkflowQueue(long Count, TimeSpan Age);
