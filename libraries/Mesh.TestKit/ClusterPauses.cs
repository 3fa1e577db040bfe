using Mesh.Keys;
using Mesh.Storage;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit;

/// <summary>Tells the <see cref="WorkflowDriver"/> which work of a cluster waits for the end of a pause.</summary>
internal sealed class ClusterPauses(MeshTestCluster cluster)
{
    private const int MaxWaiters = 1_000;

    private PauseTable Table => cluster.Nodes is [var first, ..] ? first.Runtime.Pauses.Table : PauseTable.Empty;

    public DateTimeOffset? FindNextEnd(DateTimeOffset now) => Table.WithoutEnded(now).NextEnd;

    /// <summary>Returns whether a key is a limit with a pause. Its reminder is due often, and need not stop the test's clock.</summary>
    public bool IsPausedLimit(DurableKey key) => key.Service == LimitStatus.Service
        && Table.Pauses.Any(pause => pause.Target.Kind == PauseTargetKind.Limit && pause.Target.Name == key.Key);

    /// <summary>Returns the pause that holds an operation of an instance; null if there is none.</summary>
    public async Task<BackgroundPause?> FindAsync(string service, string key, WorkflowOperation open, DateTimeOffset now)
    {
        var table = Table;
        if (table.Pauses.IsEmpty)
        {
            return null;
        }

        return open switch
        {
            { Kind: WorkflowOperationKind.Step, QueuedAt: not null } => table.Find(PauseTarget.Workflow(service), now),
            { Kind: WorkflowOperationKind.Step, IsRunning: false, Limit: { } limit } =>
                table.Find(PauseTarget.Workflow(service), now)
                ?? table.Find(PauseTarget.Limit(limit), now)
                ?? await FindForPartitionAsync(limit, (service, key, open.Name), now).ConfigureAwait(false),
            { Kind: WorkflowOperationKind.Call, IsRunning: true } when open.Target!.Split('/')[0] is var receiver
                && cluster.Nodes.Any(node => node.HoldsMail(receiver)) => table.Find(PauseTarget.Service(receiver), now),
            _ => null,
        };
    }

    /// <summary>The status of an instance does not show the partitions of its steps, so this method asks the limit.</summary>
    private async Task<BackgroundPause?> FindForPartitionAsync(string limit, (string Service, string Key, string Name) step, DateTimeOffset now)
    {
        var operations = cluster.Nodes.Select(node => node.Services.GetService<IWorkflowOperations>())
            .FirstOrDefault(node => node?.Limits.Contains(limit) == true);
        if (operations is null || Table.ListPausedPartitions(limit, now).Length == 0)
        {
            return null;
        }

        var status = await operations.GetLimitAsync(limit, MaxWaiters, CancellationToken.None).ConfigureAwait(false);
        return status.Waiters.FirstOrDefault(waiter => (waiter.Service, waiter.Key, waiter.Step) == step) is { } found
            ? Table.Find(PauseTarget.LimitPartition(limit, found.Partition ?? ""), now)
            : null;
    }
}
