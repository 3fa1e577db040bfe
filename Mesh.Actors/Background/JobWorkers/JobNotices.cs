using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Has new rows admitted, and tells the runner of a job that is ready. Thread-safe.</summary>
internal sealed class JobNotices(
    ServiceHosts hosts, StoreConnection connection, StoreHealth health, Admitter admitter, MailboxNotifier notifier, NodeContext node,
    Func<MailNotices> getNotices)
{
    private readonly Dictionary<string, KeyedHost> _hosts = hosts.Keyed.ToDictionary(host => host.Definition.Name);
    private readonly CheckMailbox _notifyWorkers = notifier.Create(KeyCalls.Job);
    private readonly CheckMailbox _notifyAdmitter = notifier.Create(KeyCalls.Admit);

    /// <summary>Tells a worker of this node if one is free, and otherwise the node that owns the job's key.</summary>
    public Task NotifyWorkersAsync(DurableKey key) => FindWorkers(key)?.OnEnqueued() == true ? Task.CompletedTask : _notifyWorkers(key);

    /// <summary>Admits the new rows of a key: here if this node offers the service, and otherwise on the key's node. Never throws.</summary>
    public async Task AdmitAsync(DurableKey key)
    {
        if (!admitter.Offers(key.Service) || !connection.IsOpen)
        {
            await _notifyAdmitter(key).ConfigureAwait(false);
            return;
        }

        try
        {
            if (connection.Sharing.RunsMail(key.Service) && await admitter.AdmitAsync(key).ConfigureAwait(false) is { } plan)
            {
                await AnnounceAsync(key, plan).ConfigureAwait(false);
            }
        }
        catch (Exception exception) // the store may also be closed
        {
            health.OnNotReached(key.Service, exception.Message); // the sweep finds the rows
        }
    }

    /// <summary>Notifies the runners of the rows that an admission has made ready.</summary>
    public Task AnnounceAsync(DurableKey key, AdmissionPlan plan)
    {
        var (now, workers) = (node.RequestClock.GetUtcNow(), FindWorkers(key));
        var ready = plan.Admitted.Where(row => !(plan.GetDue(row) > now)).ToLookup(row => row.Kind == WorkKind.Job && workers is not null);

        // Under strict order, a message that has failed has blocked the mailbox.
        if (ready[false].Any() || plan.Removed.Any(removed => removed.Row is { Kind: WorkKind.Message, Failures: > 0 }))
        {
            getNotices().TryAdd(key, isNewMessage: true);
        }

        var isTaken = ready[true].All(job => plan.GetDue(job) is { } due ? workers!.OnEnqueued(due: due) : workers!.OnEnqueued(job.Seq));
        return isTaken ? Task.CompletedTask : _notifyWorkers(key);
    }

    private IJobWorkers? FindWorkers(DurableKey key) =>
        _hosts.GetValueOrDefault(key.Service)?.Background.Workers is { IsEnabled: true } workers ? workers : null;
}
