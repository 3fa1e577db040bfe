using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Runs the send filters and the <c>[Authorize]</c> that the sender of a new row has left to this node. Thread-safe.</summary>
/// <remarks>The application's code runs here, so no lock and no transaction is held meanwhile.</remarks>
internal sealed class SenderChecks(StoreConnection connection, OutboxSettings outbox, DelayAuthorization authorization, NodeContext node)
{
    /// <summary>Returns null if the sender may send its row, and each row that this row removes.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time.</exception>
    public async ValueTask<DeliveryFailure?> CheckAsync(WorkRow change, AdmissionPlan plan, ServiceDefinition definition, ServiceClass? service)
    {
        if (change.Call is not { } sender)
        {
            return DeliveryFailure.UnreadableCall with { IsForbidden = true };
        }

        var failure = DeliveryFilters.Run(outbox, change.Key, service?.Contract, sender);
        if (failure is not null || service is null || sender.Checks is null || !authorization.Checks(service, sender.Context))
        {
            return failure;
        }

        WorkRow[] own = change.Kind == WorkKind.Cancellation || sender.Checks.HasAuthorization ? [] : [change];
        foreach (var row in own.Concat(plan.FindCovered(change).Where(row => !row.IsForbidden)))
        {
            using var deadline = new StoreDeadline(node.RequestClock, BackgroundTimeouts.Load, CancellationToken.None);
            if (await connection.Store.ReadWholeAsync(row, deadline.OrStopped).ConfigureAwait(false) is { } whole
                && await authorization.CheckAsync(service, row.Key, sender, whole.DisplayedCall, definition.BackgroundTimeout, node.RequestClock)
                    .ConfigureAwait(false) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }
}
