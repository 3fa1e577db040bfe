using Mesh.Keys;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Tells a worker of a new job: on this node if one is free, and otherwise on the node that owns the job's key. Thread-safe.</summary>
/// <param name="hosts">The services of this node.</param>
/// <param name="connection">The node's store.</param>
/// <param name="notifyKey">Sends <see cref="KeyCalls.Mail"/>.</param>
/// <param name="notifyWorkers">Sends <see cref="KeyCalls.Job"/>.</param>
/// <param name="clock">The clock of leases.</param>
internal sealed class JobNotices(ServiceHosts hosts, StoreConnection connection, CheckMailbox notifyKey, CheckMailbox notifyWorkers, TimeProvider clock)
{
    private readonly Dictionary<string, KeyedHost> _hosts = hosts.Keyed.ToDictionary(host => host.Definition.Name);

    public async Task NotifyAsync(DurableKey key, MessageAudience audience)
    {
        if (audience == MessageAudience.WorkersIfAlone && !await IsForWorkersAsync(key).ConfigureAwait(false))
        {
            await notifyKey(key).ConfigureAwait(false);
        }
        else if (_hosts.GetValueOrDefault(key.Service)?.Background.Workers is not { IsEnabled: true } workers || !workers.OnEnqueued())
        {
            await notifyWorkers(key).ConfigureAwait(false);
        }
    }

    private async Task<bool> IsForWorkersAsync(DurableKey key)
    {
        try
        {
            using var deadline = new StoreDeadline(clock, BackgroundTimeouts.Load, CancellationToken.None);
            return connection.IsOpen && await connection.Store.BackgroundJobs
                .RunAsync(tables => tables.FindWorkerKeysAsync(key.Service, [key.Key], clock.GetUtcNow()), deadline.Token)
                .ConfigureAwait(false) is [_];
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return false; // the key can run any job
        }
    }
}
