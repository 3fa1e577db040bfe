namespace Mesh.Workflows;

/// <inheritdoc/>
internal sealed class WorkflowBacklogs(IEnumerable<WorkflowEngine> engines, Func<IWorkflowOperations> getOperations) : IWorkflowBacklogs
{
    public async Task<WorkflowBacklog> GetAsync(string service, CancellationToken cancellationToken)
    {
        var engine = engines.FirstOrDefault(engine => engine.Definition.Service == service)
            ?? throw MeshException.Refused("unknown-workflow", $"This node has no workflow '{service}'.");
        var backlog = await engine.Backlog.CountAsync(cancellationToken).ConfigureAwait(false);
        var waiting = backlog.ForWorker.Count + backlog.ForLimit.Count + backlog.Scheduled;
        if (waiting >= WorkflowBacklog.MaxCount)
        {
            return backlog;
        }

        var all = await getOperations().CountAsync(service, WorkflowPhase.Running, cancellationToken).ConfigureAwait(false);
        var isComplete = await engine.Host.Index.IsCompleteAsync(cancellationToken).ConfigureAwait(false);
        return backlog with { Running = isComplete ? Math.Max(0, all - waiting) : null };
    }
}
