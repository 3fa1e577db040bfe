using Mesh.Background;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Lists the jobs that have ended recently, the latest end first. Thread-safe.</summary>
/// <remarks>
/// The store orders records by expiry. Enqueued jobs and the runs of schedules have different retentions, so a page merges two searches.
/// </remarks>
/// <param name="store">The node's store.</param>
/// <param name="pageSize">The maximum number of jobs on a page.</param>
/// <param name="scanLimit">The maximum number of records that each search reads for a page.</param>
internal sealed class EndedJobReader(WorkStore store, int pageSize = 50, int scanLimit = 20_000)
{
    public async Task<EndedJobPage> ListAsync(EndedJobFilter filter)
    {
        var (now, jobs, stops) = (store.Now, new List<MeshJob>(), new List<EndPosition>());
        var before = filter.Before is { } given && given.Ended <= now ? given : new(now.AddMilliseconds(1));
        var expiresAfter = now;
        foreach (var retention in new[] { JobRules.Retention, JobRules.ScheduleRetention })
        {
            var search = new JobRecordSearch(expiresAfter, before.Ended + retention, new(before.Service, before.Id), pageSize + 1, scanLimit)
            {
                Service = filter.Service,
                Method = filter.Method,
                State = filter.State,
            };
            var rows = await store.UseAsync(open => open.BackgroundJobs.Tables.SearchRecordsAsync(search)).ConfigureAwait(false);
            jobs.AddRange(rows.Where(row => row.Record.Expires - row.Record.Ended == retention && search.Matches(row.Key, row.Record))
                .Select(row => JobReader.Describe(row.Key, row.Record))
                .OfType<MeshJob>());
            if (rows is [.., var last] && (rows.Count == search.Limit || last.Position == scanLimit))
            {
                stops.Add(new(last.Record.Expires - retention, last.Key.Service, last.Key.Key));
            }

            expiresAfter = now + retention;
        }

        // The page must end where the first search has stopped, or the next page would skip the remaining jobs of that search.
        var stop = stops.MaxBy(position => position.SortKey);
        var found = jobs.Where(job => stop is null || GetPosition(job).SortKey.CompareTo(stop.SortKey) >= 0)
            .OrderByDescending(job => GetPosition(job).SortKey)
            .ToList();
        return found.Count > pageSize ? new(found[..pageSize], GetPosition(found[pageSize - 1])) : new(found, stop);
    }

    private static EndPosition GetPosition(MeshJob job) => new(job.EndedAt!.Value, job.Service, job.Id);
}

/// <summary>Selects ended jobs. An empty text selects all values. Without a position, the list begins with the latest job.</summary>
internal sealed record EndedJobFilter(string Service = "", string Method = "", string State = "", EndPosition? Before = null);

/// <summary>A position in the list of ended jobs.</summary>
internal sealed record EndPosition(DateTimeOffset Ended, string Service = "", string Id = "")
{
    public (DateTimeOffset Ended, DurableKey Key) SortKey => (Ended, new(Service, Id));
}

/// <summary>A page of ended jobs. The position of the next page is null on the last page. An earlier page can be short or empty.</summary>
internal sealed record EndedJobPage(IReadOnlyList<MeshJob> Jobs, EndPosition? Next);
