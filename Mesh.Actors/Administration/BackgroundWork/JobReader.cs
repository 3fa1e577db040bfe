using Mesh.Background;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Finds a job by its ID. Thread-safe.</summary>
/// <remarks>One commit deletes the row of a job and stores its record. The reads have that order, so they need no snapshot.</remarks>
internal sealed class JobReader(WorkStore store, RunningWorkReader running, IMeshState mesh, NodeStart start)
{
    /// <summary>Also asks the nodes about a running job.</summary>
    public async Task<MeshJob?> FindAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var stored = await LocateAsync(key, cancellationToken).ConfigureAwait(false);
        var job = await DescribeAsync(key, stored).ConfigureAwait(false);
        if (job is not { State: MeshJobState.Running } || stored is not { Job: var row })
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

    /// <summary>Returns the row of a job; null if the job has ended, or has never existed.</summary>
    public async Task<StoredJob?> LocateAsync(DurableKey key, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (key.Validate() is not null)
        {
            return null;
        }

        await start.WaitAsync(cancellationToken).ConfigureAwait(false);
        var rows = WorkRow.From(key, (await store.UseAsync(open => open.BackgroundJobs.Tables.ListAsync([new(key)])).ConfigureAwait(false))[0]);
        var changes = AdmissionRules.SelectNew(rows).ToList();
        foreach (var job in OrderJobs(rows, changes))
        {
            if (await store.ReadRowsAsync([job.Seq]).FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false) is [var whole] && whole.Name == job.Name)
            {
                var later = changes.Skip(changes.IndexOf(job) + 1);
                return new(whole, later.Any(change => change.Kind == WorkKind.Cancellation && AdmissionRules.Covers(change, job)));
            }
        }

        return null;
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
        var state = ToJobState(job.GetState(now));
        return new()
        {
            Service = key.Service,
            Id = key.Key,
            Method = job.Method,
            State = state,
            Attempts = job.State == WorkState.New ? 0 : job.Tries.All,
            EnqueuedAt = job.FindSendTime(now),
            DueAt = state is MeshJobState.Scheduled or MeshJobState.Retrying ? job.Due : null,
            EndedAt = state == MeshJobState.Failed ? job.Error?.At : null,
            Arguments = Excerpts.FromValue(DefaultArguments.Remove(job.DisplayedCall.Arguments)),
            Error = BackgroundError.From(job.Error),
            IsCancellationRequested = stored.HasCancellation,
        };
    }

    private static MeshJobState ToJobState(WorkState state) => state switch
    {
        WorkState.Scheduled => MeshJobState.Scheduled,
        WorkState.Running => MeshJobState.Running,
        WorkState.Retrying => MeshJobState.Retrying,
        WorkState.Failed => MeshJobState.Failed,
        _ => MeshJobState.Queued,
    };

    /// <summary>Prefers the job that is running, then the newest job that can run next, and last a job that was refused.</summary>
    private static IEnumerable<WorkRow> OrderJobs(IReadOnlyList<WorkRow> rows, List<WorkRow> changes) => rows
        .Where(row => row.Kind == WorkKind.Job)
        .OrderBy(row => (!row.IsHeld, row.IsForbidden, IsBehindRetry(row, rows), -changes.IndexOf(row), -row.Seq));

    private static bool IsBehindRetry(WorkRow job, IReadOnlyList<WorkRow> rows) => rows.Any(row => AdmissionRules.IsParent(row, job));
}

/// <summary>A job that has not ended.</summary>
internal sealed record StoredJob(WorkRow Job, bool HasCancellation);
