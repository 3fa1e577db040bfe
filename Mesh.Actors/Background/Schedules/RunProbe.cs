using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Workflows;

namespace Mesh.Background;

/// <summary>Finds out from the store whether a run has ended. Thread-safe.</summary>
/// <remarks>
/// The store answers on any node, also while no node offers the run's service. The owner of a workflow instance could not answer: after it
/// has committed the start, a read-only call can still see the earlier state for a moment.
/// </remarks>
internal sealed class RunProbe(StoreConnection connection, KeySettings settings)
{
    /// <summary>A run has one message, unless it sends messages to its own key.</summary>
    private const int MaxMessages = 1_000;

    public async Task<bool> IsRunningAsync(ScheduleRun? run, CancellationToken cancellationToken)
    {
        if (run is null)
        {
            return false;
        }

        // One commit removes the message and starts the instance, so reading in this order cannot miss both.
        var key = new DurableKey(run.Service, run.Key);
        return await HasUnparkedMessageAsync(key, cancellationToken).ConfigureAwait(false)
            || (run.IsWorkflow && await HasActiveInstanceAsync(key, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Counts all messages in one statement, so that a message cannot escape by changing between queued and retrying.</summary>
    private async Task<bool> HasUnparkedMessageAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var count = await connection.Store.CountMailAsync(key, MaxMessages, cancellationToken).ConfigureAwait(false);
        if (count == 0)
        {
            return false;
        }

        var setAside = await connection.Store.Work!.FindSetAsideAsync(key).WaitAsync(cancellationToken).ConfigureAwait(false);
        return count > setAside.Count(message => message.Due is null);
    }

    private async Task<bool> HasActiveInstanceAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var stored = await connection.Store.ReadFromPrimaryAsync(key, cancellationToken).ConfigureAwait(false);
        try
        {
            return stored.State is { } json
                && JsonSerializer.Deserialize<WorkflowInfo>(json, settings.Json)?.Phase is WorkflowPhase.Running or WorkflowPhase.Blocked;
        }
        catch (JsonException)
        {
            return true; // an unreadable instance continues when it is repaired, and the alarm of the skips names its key
        }
    }
}
