namespace Mesh.Storage.Queries;

/// <summary>Derives the <see cref="Backlog"/> of each service from the counts of <see cref="IWorkTables"/>.</summary>
internal static class BacklogCounts
{
    /// <summary>Returns the backlog of each service that has messages or wake times, ordered by name.</summary>
    public static async Task<IReadOnlyList<Backlog>> CountBacklogsAsync(this IWorkTables tables, DateTimeOffset now)
    {
        var withMessages = await tables.ListServicesAsync().ConfigureAwait(false);
        var withWakes = await tables.ListServicesWithWakesAsync().ConfigureAwait(false);
        var backlogs = new List<Backlog>();
        foreach (var service in withMessages.Union(withWakes).Order(StringComparer.Ordinal))
        {
            var backlog = withMessages.Contains(service)
                ? CreateBacklog(service, await tables.CountAsync(service, now, Backlog.MaxCount).ConfigureAwait(false), now)
                : new(service, Waiting: 0, Parked: 0, Late: 0);
            backlogs.Add(withWakes.Contains(service) ? await AddLateRemindersAsync(tables, backlog, now).ConfigureAwait(false) : backlog);
        }

        return backlogs;
    }

    private static Backlog CreateBacklog(string service, MessageCounts counts, DateTimeOffset now)
    {
        var waiting = Math.Min(counts.Queued + counts.Retrying, Backlog.MaxCount);
        TimeSpan?[] ages = [MessageIds.GetAge(counts.OldestId, now), MessageIds.GetAge(counts.OldestRetryingId, now), now - counts.OldestDelayedDue];
        return new(service, waiting, counts.Failed, Late: 0)
        {
            MessageAge = waiting == 0 ? TimeSpan.Zero : ages.Max(),
        };
    }

    private static async Task<Backlog> AddLateRemindersAsync(IWorkTables tables, Backlog backlog, DateTimeOffset now)
    {
        var from = new DuePlace(KeyWake.Earliest, "");
        var late = await tables.CountWakesAsync(backlog.Service, from, now - Backlog.LateAfter, Backlog.MaxCount).ConfigureAwait(false);
        var oldest = late == 0 ? [] : await tables.ReadRemindersAsync(backlog.Service, from, limit: 1).ConfigureAwait(false);

        // The late reminders may have run between the two reads.
        return oldest is [var row] && row.Place.Due < now ? backlog with { Late = late, ReminderAge = now - row.Place.Due } : backlog;
    }
}
