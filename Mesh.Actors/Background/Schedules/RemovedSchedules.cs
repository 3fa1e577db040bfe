using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>
/// Handles the keys of schedules after a deployment has removed the last schedule. No node offers their service then, so the keys cannot
/// delete themselves. Mesh cannot tell this from an outage of all nodes that have schedules. Not thread-safe.
/// </summary>
internal sealed class RemovedSchedules(StoreConnection connection, NodeContext node)
{
    /// <summary>How long a due occurrence waits for a node that has its schedule.</summary>
    public static readonly TimeSpan KeepFor = TimeSpan.FromDays(1);

    private const int MaxKeys = 1_000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>When this node first found each due occurrence without a node, by the schedule's name and the version of its key.</summary>
    private Dictionary<(string Name, long Version), TimeSpan> _waitingSince = [];

    /// <summary>Removes the reminders of removed schedules from counts, because those reminders are not late work.</summary>
    public static IReadOnlyList<Backlog> Hide(IReadOnlyList<Backlog> counts, MeshView view) =>
        view.Services.ContainsKey(ScheduledRuns.Service) ? counts : [.. counts.Where(count => count.Service != ScheduledRuns.Service)];

    /// <summary>
    /// Reports the occurrences that begin to wait. Deletes the keys whose occurrence has waited too long, so that a schedule that returns
    /// does not run at once.
    /// </summary>
    /// <param name="areRemoved">Whether the store has keys of schedules, and no member offers their service.</param>
    public async Task CheckAsync(bool areRemoved)
    {
        if (!areRemoved)
        {
            _waitingSince.Clear();
            return;
        }

        var (store, now, waiting) = (connection.Store, node.RequestClock.Monotonic(), new Dictionary<(string Name, long Version), TimeSpan>());
        var keys = await store.Archive.ListKeysAsync(new(ScheduledRuns.Service, ""), 1).ConfigureAwait(false);
        for (var count = 0; count < MaxKeys && keys is [{ Key.Service: ScheduledRuns.Service } item]; count++)
        {
            if (item.Stored.Wake <= node.RequestClock.GetUtcNow())
            {
                var occurrence = (item.Key.Key, item.Stored.Version);
                if (!_waitingSince.TryGetValue(occurrence, out var since))
                {
                    since = now;
                    node.Log.ScheduleWaiting(item.Key.Key);
                }

                waiting[occurrence] = since;
                if (now - since >= KeepFor && await TryDeleteAsync(store, item).ConfigureAwait(false))
                {
                    node.Log.ScheduleDeleted(item.Key.Key);
                }
            }

            // One key at a time, because a page would continue with the large states of other services.
            keys = await store.Archive.ListKeysAsync(new(ScheduledRuns.Service, item.Key.Key + '!'), 1).ConfigureAwait(false);
        }

        _waitingSince = waiting;
    }

    /// <summary>Returns false if a node has changed the key meanwhile.</summary>
    private async Task<bool> TryDeleteAsync(StateStore store, KeyItem item)
    {
        using var deadline = new StoreDeadline(node.RequestClock, Timeout, CancellationToken.None);
        var (claim, stored) = await store.ClaimAsync(item.Key, deadline.OrStopped).ConfigureAwait(false);
        if (stored.Version != item.Stored.Version)
        {
            return false;
        }

        var result = await store.CommitAsync(new() { Before = new(item.Key, claim, stored.Version) }, deadline.OrStopped).ConfigureAwait(false);
        return result.Outcome == CommitOutcome.Committed;
    }
}
