namespace Mesh.Workflows;

/// <summary>The settings of one workflow. A null value leaves the setting in <c>mesh.workflows</c> in effect.</summary>
public sealed class WorkflowOptions
{
    /// <summary>How long an instance is kept after it has ended, from one minute to 3,650 days (<c>keep-for</c>).</summary>
    /// <remarks>An instance that has timed out, or whose step or call has used all attempts, stays if a retry could continue it.</remarks>
    public TimeSpan? KeepFor { get; set; }

    /// <summary>The maximum number of steps that run on one node at the same time, from 1 to 100,000 (<c>steps</c>).</summary>
    public int? MaxConcurrentSteps { get; set; }

    /// <summary>
    /// The time after which a run is terminated with <c>workflow-timed-out</c>, of at most 3,650 days. Nothing is compensated. It applies
    /// to runs that start afterward without a timeout of their own. The default is none.
    /// </summary>
    public TimeSpan? Timeout { get; set; }
}
