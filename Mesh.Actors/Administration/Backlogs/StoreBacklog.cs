using Mesh.Background;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>
/// Counts the messages and reminders that wait in the store, on demand and at most every 10 s. The nodes that sweep a service report its
/// counts. That is usually a single node. Thread-safe.
/// </summary>
internal sealed class StoreBacklog(NodeContext node, StoreConnection connection, SweepTakeovers takeovers, Func<MeshView> view)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private volatile Count _last = new([], TimeSpan.MinValue);
    private long _requestedAt = long.MinValue;

    /// <summary>
    /// The last count for the services that this node sweeps; empty before the first count, and while the store does not answer.
    /// </summary>
    public IEnumerable<Backlog> Current
    {
        get
        {
            var services = GetSweptServices().ToArray();
            if (services.Length == 0)
            {
                return [];
            }

            return GetRecentCounts() is { } counts
                ? services.Select(service => counts.FirstOrDefault(backlog => backlog.Service == service) ?? new(service, 0, 0, 0))
                : [];
        }
    }

    /// <summary>The last count for all services, on any node; empty before the first count, and while the store does not answer.</summary>
    public IReadOnlyList<Backlog> All => GetRecentCounts() ?? [];

    /// <summary>Returns the last count unless it is too old, and starts the next count if that is due.</summary>
    private IReadOnlyList<Backlog>? GetRecentCounts()
    {
        var (now, requestedAt) = (node.Clock.Monotonic(), Volatile.Read(ref _requestedAt));
        if (connection.IsOpen && (requestedAt == long.MinValue || now.Ticks - requestedAt >= Interval.Ticks)
            && Interlocked.CompareExchange(ref _requestedAt, now.Ticks, requestedAt) == requestedAt)
        {
            _ = CountAsync(now);
        }

        var last = _last;
        return last.At == TimeSpan.MinValue || now - last.At > MaxAge ? null : last.Services;
    }

    /// <summary>Returns the services whose messages and reminders this node sweeps.</summary>
    private IEnumerable<string> GetSweptServices()
    {
        var members = view();
        return members.Self?.Services.Where(service => SweepRules.IsFirst(service, node.Name, members) || takeovers.IsActive(service))
            ?? [];
    }

    private async Task CountAsync(TimeSpan now)
    {
        try
        {
            var open = connection.Store;
            var counts = await open.Jobs.RunAsync(StoreJobs.BacklogCount, () => open.Archive.CountAsync(node.Clock.GetUtcNow()))
                .ConfigureAwait(false);
            _last = new(RemovedSchedules.Hide(counts, view()), now);
        }
        catch (Exception exception) when (exception is DatabaseException or InvalidOperationException)
        {
            // The store does not answer, or was closed. A later read starts another count.
        }
    }

    private sealed record Count(IReadOnlyList<Backlog> Services, TimeSpan At);
}
