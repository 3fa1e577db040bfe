using System.Text.Json;

namespace Mesh.Workflows;

/// <summary>Changes one instance, and returns its status.</summary>
internal delegate Task<WorkflowStatus<JsonElement?>> InstanceChange(string service, string key, CancellationToken cancellationToken);

/// <summary>A change that an operator can make to all instances that match a filter.</summary>
/// <param name="Verb">The name of the command.</param>
/// <param name="PastTense">The word that starts the command's result.</param>
/// <param name="Phases">The phases in which an instance accepts the change.</param>
/// <param name="IsDestructive">Whether the change cannot be undone, and so needs a confirmation.</param>
internal sealed record InstanceAction(string Verb, string PastTense, WorkflowPhase[] Phases, bool IsDestructive)
{
    public static InstanceAction Resume { get; } = new("resume", "Resumed", [WorkflowPhase.Blocked], IsDestructive: false);

    public static InstanceAction Retry { get; } = new("retry", "Retried", [WorkflowPhase.Failed], IsDestructive: false)
    {
        AcceptsRetrying = true,
    };

    public static InstanceAction Cancel { get; } =
        new("cancel", "Canceled", [WorkflowPhase.Running, WorkflowPhase.Blocked], IsDestructive: true) { AcceptsRetrying = true };

    public static InstanceAction Terminate { get; } =
        new("terminate", "Terminated", [WorkflowPhase.Running, WorkflowPhase.Blocked], IsDestructive: true) { AcceptsRetrying = true };

    public static InstanceAction Delete { get; } = new(
        "delete",
        "Deleted",
        [WorkflowPhase.Completed, WorkflowPhase.Failed, WorkflowPhase.Cancelled, WorkflowPhase.Terminated],
        IsDestructive: true);

    /// <summary>Whether <c>--retrying</c> can select the running instances with a step that is being retried.</summary>
    public bool AcceptsRetrying { get; init; }
}
