using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Records, counts and logs what an admission has done. Thread-safe.</summary>
internal sealed class AdmissionReports(JobCounts jobs, DelayCounts delays, NodeContext node)
{
    /// <summary>Returns the record of the job that a plan ends; null for none.</summary>
    /// <remarks>An attempt that has been listed as running may have ended since, and its record must stay.</remarks>
    public static JobRecord? CreateRecord(AdmissionPlan plan, ServiceDefinition service, DateTimeOffset now) =>
        !plan.HasHeldJob && FindEndedJob(plan) is var (job, state)
            ? JobRules.CreateEnd(service, job, new(state, job.Tries.All, Started: null, now)).Record
            : null;

    /// <summary>Called when a plan has been stored.</summary>
    public void Report(DurableKey key, AdmissionPlan plan, IEnumerable<(WorkRow Row, DeliveryFailure Failure)> failures)
    {
        var (service, log) = (key.Service, node.ThrottledLog);
        if (FindEndedJob(plan) is var (job, state))
        {
            jobs.Add(service, state);
            if (state == MeshJobState.Replaced && job.State == WorkState.Failed)
            {
                log.Of($"{service} replaced").FailedJobReplaced(service, key.Key, job.Error?.Summary);
            }
            else if (state == MeshJobState.Canceled && (job.Error is not null || job.Links?.Parent is not null))
            {
                log.Of($"{service} canceled").BegunJobCanceled(key.Key, service); // the log or the job has announced a further attempt
            }
        }

        foreach (var (_, isCanceled) in plan.Removed.Where(removed => removed.Row.IsDelayed))
        {
            delays.Add(service, isCanceled ? DelayOutcome.Canceled : DelayOutcome.Replaced);
        }

        foreach (var _ in plan.Released)
        {
            delays.Add(service, DelayOutcome.Due);
        }

        foreach (var (row, failure) in failures)
        {
            ReportFailure(row, failure);
        }
    }

    /// <summary>A job that is replaced before its first attempt has not ended: its replacement does its work.</summary>
    private static (WorkRow Job, MeshJobState State)? FindEndedJob(AdmissionPlan plan) =>
        plan.Removed.LastOrDefault(removed => removed.Row is { Kind: WorkKind.Job, IsForbidden: false }
            && (removed.IsCanceled || (removed.Row.State != WorkState.New && removed.Row.Tries.All > 0))) is { Row: not null } ended
            ? (ended.Row, ended.IsCanceled ? MeshJobState.Canceled : MeshJobState.Replaced)
            : null;

    private void ReportFailure(WorkRow row, DeliveryFailure failure)
    {
        var (service, key) = row.Key;
        var log = node.ThrottledLog.Of($"{service} {row.Method}");
        if (!failure.IsForbidden)
        {
            log.MessageFailed(failure.Exception, service, row.Method, key, AdmissionRules.GetPause(row.Failures + 1), failure.Detail);
            return;
        }

        log.MessageForbidden(row.Seq, service, row.Method, key, failure.Detail);
        if (row.Kind == WorkKind.Job)
        {
            jobs.Add(service, MeshJobState.Failed);
        }
    }
}
