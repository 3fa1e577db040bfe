using Mesh.Background;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Finds a job by its ID. Thread-safe.</summary>
/// <remarks>
/// A job moves in one direction: from its row, perhaps to a reminder and to a second row, and then to its record. Each move is one commit.
/// The reads have the same order, so they need no snapshot.
/// </remarks>
internal sealed class JobReader(WorkStore store, RunningWorkReader running, IMeshState mesh, NodeStart start)
{
    /// <summary>The number of rows whose arguments are read. The key of a job can also have plain messages.</summary>
    private const int MaxCandidates = 100;

    /// <summary>Also asks the nodes about a running job.</summary>
    public async Task<MeshJob?> FindAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var stored = await LocateAsync(key, cancellationToken).ConfigureAwait(false);
        var job = await DescribeAsync(key, stored).ConfigureAwait(false);
        if (job is not { State: MeshJobState.Running } || stored is not { Reminder: null, Job: var row })
        {
            return job;
        }

        var gaps = new List<string>();
        var executing = await running.ListAsync(key.Service, isLimit: false, gaps, cancellationToken).ConfigureAwait(false);
        if (executing.Find(entry => entry.Item!.Number == row.Seq)?.Item is { } attempt)
        {
            return job with { Node = attempt.Node, StartedAt = attempt.Since };
        }

        var latest = await FindStoredAsync(key, cancellationToken).ConfigureAwait(false); // the attempt may have just ended
        return latest == job ? job with { IsInterrupted = gaps.Count == 0 && !(row.LeaseUntil > store.Now) } : latest;
    }

    /// <summary>Reads only the store. Returns null if the job is unknown.</summary>
    public async Task<MeshJob?> FindStoredAsync(DurableKey key, CancellationToken cancellationToken) =>
        await DescribeAsync(key, await LocateAsync(key, cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);

    /// <summary>Returns the row or the reminder of a job; null if the job has ended, or has never existed.</summary>
    public async Task<StoredJob?> LocateAsync(DurableKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (key.Validate() is not null)
        {
            return null;
        }

        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        var rows = await ListRowsAsync(key).ConfigureAwait(false);
        if (await FindRowAsync(key, rows).ConfigureAwait(false) is { } found)
        {
            return found;
        }

        var column = StoredKeyOutput.TryParseReminders(await store.ReadAsync(key, cancellationToken).ConfigureAwait(false));
        var reminder = column?.Reminders.All.GetValueOrDefault(ReminderChange.JobReminder);
        return DelayRules.ToJob(key, reminder) is { } job
            ? new StoredJob(job, JobRules.FindCancellation(rows, number: 0) is not null) { Reminder = reminder }
            : await FindRowAsync(key, await ListRowsAsync(key).ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>Describes the result of <see cref="LocateAsync"/>, or else the job's record.</summary>
    public async Task<MeshJob?> DescribeAsync(DurableKey key, StoredJob? stored)
    {
        var job = stored is null ? null : Describe(key, stored, store.Now);
        if (stored is { Job.IsForbidden: false } || key.Validate() is not null || !mesh.DefinitionOf(key.Service).RecordsJobs)
        {
            return job; // without records, an old record may belong to an earlier job with this ID
        }

        // A refused row does not occupy the ID, so a later job may have ended.
        var record = await store.UseAsync(open => open.BackgroundJobs.Tables.FindRecordAsync(key)).ConfigureAwait(false);
        return record is null || record.Expires <= store.Now || record.Ended < job?.EnqueuedAt ? job : Describe(key, record) ?? job;
    }

    /// <summary>Describes a job that has ended. Returns null if this release does not know the outcome.</summary>
    public static MeshJob? Describe(DurableKey key, JobRecord record)
    {
        if (EnumNames.Parse<MeshJobState>(record.State) is not { } outcome)
        {
            return null;
        }

        return new()
        {
            Service = key.Service,
            Id = key.Key,
            Method = record.Method,
            State = outcome,
            Attempts = record.Attempts,
            EnqueuedAt = record.Enqueued,
            StartedAt = record.Started,
            EndedAt = record.Ended,
            Duration = record.Ended - record.Started,
        };
    }

    private static MeshJob Describe(DurableKey key, StoredJob stored, DateTimeOffset now)
    {
        var job = stored.Job;
        var later = stored.Reminder?.NextAttemptAt <= now ? null : JobRules.FindLaterTime(job, now); // an operator can make it due
        var state = JobRules.ToJobState(job, isDelayed: later is not null, now);
        return new()
        {
            Service = key.Service,
            Id = key.Key,
            Method = job.Method,
            State = state,
            Attempts = state == MeshJobState.Scheduled ? 0 : job.Tries.All,
            EnqueuedAt = job.FindQueueTime(now),
            DueAt = state switch { MeshJobState.Scheduled => later, MeshJobState.Retrying => job.Due, _ => null },
            EndedAt = state == MeshJobState.Failed ? job.Error?.At : null,
            Arguments = Excerpts.FromValue(DefaultArguments.Remove(job.DisplayedCall.Arguments)),
            Error = BackgroundError.From(job.Error),
            IsCancellationRequested = stored.HasCancellation,
        };
    }

    private async Task<IReadOnlyList<WorkRow>> ListRowsAsync(DurableKey key) =>
        RowCodec.Decode(await store.UseAsync(open => open.BackgroundJobs.Tables.ListAsync(key)).ConfigureAwait(false));

    /// <summary>Prefers a job that has started, and then the job that follows the last cancellation.</summary>
    private async Task<StoredJob?> FindRowAsync(DurableKey key, IReadOnlyList<WorkRow> rows)
    {
        var lastCancellation = rows.LastOrDefault(row => row is { IsJobCancellation: true, IsForbidden: false })?.Seq;
        var numbers = rows.Where(row => !row.IsJobCancellation)
            .OrderBy(row => row.IsForbidden)
            .ThenBy(row => row.Seq < lastCancellation && !row.IsStarted)
            .ThenBy(row => row is { Tries.All: 0, Due: null }) // a duplicate that has committed late can have the lowest number
            .Select(row => row.Seq)
            .Take(MaxCandidates)
            .ToList();

        // Only its arguments mark the run of a schedule, which is the first message of its key.
        if (numbers.Count == 0 && !JobKeys.IsGenerated(key.Key)
            && await store.RunAsync(tables => tables.FindFirstAsync(key)).ConfigureAwait(false) is { } first)
        {
            numbers.Add(first);
        }

        foreach (var number in numbers)
        {
            if (await store.RunAsync(tables => tables.ReadAsync([number])).ConfigureAwait(false) is not [var item])
            {
                continue;
            }

            var job = RowCodec.Decode(item);
            if (job.Key == key && job.Kind == WorkKind.Job)
            {
                return new(job, HasCancellation: number < lastCancellation);
            }
        }

        return null;
    }
}

/// <summary>A job that has not ended.</summary>
internal sealed record StoredJob(WorkRow Job, bool HasCancellation)
{
    /// <summary>The reminder that holds the job; null if the job has a row.</summary>
    public StoredReminder? Reminder { get; init; }
}
