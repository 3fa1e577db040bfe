using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Keeps the log from announcing a retry, a failure handler or a dead letter that a newer row prevents.</summary>
internal static class CanceledAttempts
{
    /// <summary>Returns the log for the next step of a failed job. If the job is canceled or replaced, logs that, and returns a silent log.</summary>
    public static async Task<ThrottledLog> ChooseLogAsync(
        StateStore store, WorkRow job, DeliveryFailure failure, ThrottledLog log, TimeProvider clock)
    {
        var key = job.Key;
        IReadOnlyList<WorkRow> rows;
        try
        {
            using var deadline = new StoreDeadline(clock, BackgroundTimeouts.Load, CancellationToken.None);
            rows = await store.ListRowsAsync(new(key), deadline.OrStopped).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is StoreRefusedException or StoreUnavailableException)
        {
            return log;
        }

        var isCovered = rows.Where(row => row.State == WorkState.New)
            .Any(row => row is { Kind: WorkKind.Job, Links.Parent: null } or { Kind: WorkKind.Job, Links: null }
                or { Kind: WorkKind.Cancellation, Method: CancellationMethods.Job });
        if (rows.Any(row => row.Name == job.Name) && !isCovered)
        {
            return log;
        }

        log.Of($"{key.Service} {job.Method} canceled").CanceledAttemptFailed(failure.Exception, key.Key, key.Service, failure.Detail);
        return ThrottledLog.None;
    }
}
