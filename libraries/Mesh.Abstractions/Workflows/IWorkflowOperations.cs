using System.Text.Json;

namespace Mesh.Workflows;

/// <summary>
/// What <c>pbm</c>, the dashboard and the test kit can do with the workflows of a node. The container has it only if the node has a
/// workflow. Its calls bypass the application's filters, and show the messages of exceptions.
/// </summary>
/// <exception cref="MeshException">From each asynchronous method, with a message for the operator.</exception>
internal interface IWorkflowOperations
{
    /// <summary>The sorted names of the workflows that this node offers.</summary>
    IReadOnlyList<string> Services { get; }

    /// <summary>The sorted names of the limits that this node defines.</summary>
    IReadOnlyList<string> Limits { get; }

    /// <summary>The number of steps that run on this node, or whose outcome it has yet to report.</summary>
    int ActiveSteps { get; }

    /// <summary>Lists instances, newest first.</summary>
    Task<MeshQueryPage<WorkflowInfo>> ListAsync(
        string service, WorkflowPhase? phase, string? keyPrefix, int limit, string? continuationToken, CancellationToken cancellationToken);

    /// <summary>
    /// Lists the running instances with a step that is being retried, newest first. No index knows them, so a page can be short or empty
    /// and still have a continuation token.
    /// </summary>
    Task<MeshQueryPage<WorkflowInfo>> ListRetryingAsync(
        string service, string? keyPrefix, int limit, string? continuationToken, CancellationToken cancellationToken);

    /// <summary>Counts the instances in a phase.</summary>
    Task<long> CountAsync(string service, WorkflowPhase phase, CancellationToken cancellationToken);

    Task<WorkflowStatus<JsonElement?>> GetStatusAsync(string service, string key, CancellationToken cancellationToken);

    /// <summary>Returns the events after a number, oldest first; none after the last one.</summary>
    Task<IReadOnlyList<WorkflowEvent>> GetHistoryAsync(string service, string key, long after, int limit, CancellationToken cancellationToken);

    /// <summary>Lets a blocked instance try again. Returns its status afterward.</summary>
    Task<WorkflowStatus<JsonElement?>> ResumeAsync(string service, string key, CancellationToken cancellationToken);

    /// <summary>Cancels the token of the workflow's method. Returns the status afterward, and whether it was too late for that.</summary>
    Task<(WorkflowStatus<JsonElement?> Status, bool HadEnded)> CancelAsync(string service, string key, CancellationToken cancellationToken);

    /// <summary>Ends an instance without running its code. Returns its status afterward.</summary>
    Task<WorkflowStatus<JsonElement?>> TerminateAsync(string service, string key, string? reason, CancellationToken cancellationToken);

    /// <summary>Continues a failed instance from its failed operations. Returns its status afterward.</summary>
    Task<WorkflowStatus<JsonElement?>> RetryAsync(string service, string key, CancellationToken cancellationToken);

    /// <summary>Returns whether <see cref="RetryAsync"/> would continue the instance.</summary>
    Task<bool> CanRetryAsync(string service, string key, CancellationToken cancellationToken);

    /// <summary>Returns the counts of a limit, with up to a number of its holders and as many of its waiters.</summary>
    Task<LimitStatus> GetLimitAsync(string name, int count, CancellationToken cancellationToken);
}
