using System.Collections.Concurrent;
using Mesh.Workflows;

namespace Mesh.Administration;

/// <summary>The last counts of a node's workflows, for snapshots, which must not wait for the store. Thread-safe.</summary>
internal sealed class RecentWorkflowBacklogs(TimeProvider clock, IWorkflowOperations? workflows = null, IWorkflowBacklogs? backlogs = null)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, (WorkflowBacklog Backlog, long At)> _counts = new();
    private readonly Lock _gate = new();
    private Task? _counting;
    private long _startedAt;

    /// <summary>Returns the counts that are recent, and starts the next count if that is due.</summary>
    public IEnumerable<KeyValuePair<string, WorkflowBacklog>> Read()
    {
        lock (_gate)
        {
            if (_counting is null || (_counting.IsCompleted && clock.GetElapsedTime(_startedAt) >= Interval))
            {
                _startedAt = clock.GetTimestamp();
                _counting = CountAsync();
            }
        }

        return _counts
            .Where(count => clock.GetElapsedTime(count.Value.At) <= MaxAge)
            .Select(count => KeyValuePair.Create(count.Key, count.Value.Backlog));
    }

    private async Task CountAsync()
    {
        if (workflows is null || backlogs is null)
        {
            return;
        }

        foreach (var service in workflows.Services)
        {
            try
            {
                _counts[service] = (await backlogs.GetAsync(service, CancellationToken.None).ConfigureAwait(false), clock.GetTimestamp());
            }
            catch (MeshException)
            {
                // The store has its own alarms. The previous count expires.
            }
        }
    }
}
