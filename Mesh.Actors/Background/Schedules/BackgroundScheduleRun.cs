using Mesh.Primitives;
using Mesh.Workflows;

namespace Mesh;

/// <summary>A run of a schedule, which is a job or a workflow instance.</summary>
/// <remarks>
/// If both <see cref="State"/> and <see cref="Phase"/> are null, the outcome is unknown. The job then has no record, the instance was
/// deleted, or this node has no store.
/// </remarks>
public sealed record BackgroundScheduleRun
{
    /// <summary>The service or workflow that the run has called.</summary>
    public required string Service { get; init; }

    /// <summary>The ID of the job, or the key of the instance.</summary>
    public required string Key { get; init; }

    /// <summary>The due time that the run sees. Only the schedule's last run includes fractions of a second.</summary>
    public DateTimeOffset DueTime { get; init; }

    /// <summary>The state of the job, or of a workflow's start that has not created its instance; otherwise null.</summary>
    public MeshJobState? State { get; init; }

    /// <summary>The phase of the workflow instance; null if the run has no instance.</summary>
    public WorkflowPhase? Phase { get; init; }

    /// <summary>The duration of the job's successful attempt, or of the instance that has ended; otherwise null.</summary>
    public TimeSpan? Duration { get; init; }

    /// <summary>The phase or the state in one lowercase word.</summary>
    internal string OutcomeName => this switch
    {
        { Phase: { } phase } => EnumNames.Of(phase),
        { State: { } state } => EnumNames.Of(state),
        _ => "unknown",
    };
}
