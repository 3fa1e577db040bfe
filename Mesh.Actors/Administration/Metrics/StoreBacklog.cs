using Mesh.MailDelivery;
using Mesh.Membership;
using Mesh.Persistence;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>
/// The messages and reminders that wait in the store, counted when somebody asks for them, and at most every 10 s. The nodes that sweep for a
/// service count for it: most of the time that is one. Thread-safe.
/// </summary>
internal sealed class StoreBacklog(NodeContext node, StoreConnection connection, SweepTakeovers takeovers, Func<MeshView> view)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private volatile Count _last = new([], TimeSpan.MinValue);
    private long _askedAt = long.MinValue;

    /// <summary>The last count, for the services that this node counts for; none before the first count, and while the store does not answer.</summary>
    public IEnumerable<Backlog> Current
    {
        get
        {
            var services = Services().ToArray();
            if (services.Length == 0)
            {
                return [];
            }

            return GetRecentCounts() is { } counts
                ? services.Select(service => counts.FirstOrDefault(one => one.Service == service) ?? new(service, 0, 0, 0))
                : [];
        }
    }

    /// <summary>The last count for all services, on any node; empty before the first count, and while the store does not answer.</summary>
    public IReadOnlyList<Backlog> All => GetRecentCounts() ?? [];

    /// <summary>Returns the last count unless it is too old, and starts the next count if that is due.</summary>
    private IReadOnlyList<Backlog>? GetRecentCounts()
    {
        var (now, askedAt) = (node.Clock.Monotonic(), Volatile.Read(ref _askedAt));
        if (connection.IsOpen && (askedAt == long.MinValue || now.Ticks - askedAt >= Interval.Ticks)
            && Interlocked.CompareExchange(ref _askedAt, now.Ticks, askedAt) == askedAt)
        {
            _ = CountAsync(now);
        }

        var last = _last;
        return last.At == TimeSpan.MinValue || now - last.At > MaxAge ? null : last.Services;
    }

    /// <summary>The services whose mail this node looks after.</summary>
    private IEnumerable<string> Services()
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
            _last = new(counts, now);
        }
        catch (Exception fault) when (fault is DatabaseException or InvalidOperationException)
        {
            // The store does not answer, or was closed: the next question counts again.
        }
    }

    private sealed record Count(IReadOnlyList<Backlog> Services, TimeSpan At);
}
