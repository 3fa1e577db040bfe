using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Records the calls for a job with a chosen ID. Such a job is always stored as a delayed job, which marks its row as a job.</summary>
internal sealed class JobHandle<T>(MessageRecorder recorder, DurableKey key) : IMeshJobHandle<T>
    where T : class
{
    public string Id => key.Key;

    private DateTimeOffset Now => recorder.Settings.Clock.GetUtcNow();

    /// <summary>The current call if it belongs to this job's key; otherwise null.</summary>
    private RunningCall? OwnCall => RunningCall.Own is { } call && call.Service == key.Service && call.Key == key.Key ? call : null;

    public void Enqueue(Func<T, ValueTask> call) =>
        Send(call, job => Deferral.CreateAfter(job, Deferral.JobName, TimeSpan.Zero, Now) with { IsImmediate = true });

    public void EnqueueAfter(TimeSpan delay, Func<T, ValueTask> call) => Send(call, job => Deferral.CreateAfter(job, Deferral.JobName, delay, Now));

    public void EnqueueAt(DateTimeOffset dueTime, Func<T, ValueTask> call) =>
        Send(call, job => Deferral.CreateAt(job, Deferral.JobName, dueTime, Now));

    public void Cancel()
    {
        recorder.Cancel(key, Deferral.JobName, GetParent());
        OwnCall?.HoldsJobId = false;
    }

    private void Send(Func<T, ValueTask> call, Func<RecordedCall, Deferral> createDeferral)
    {
        if (OwnCall is { HoldsJobId: true })
        {
            throw new InvalidOperationException(
                $"Cannot enqueue the job '{Id}' from itself, because a running job still has its ID. Call Cancel first, which lets the "
                + "running attempt finish, or throw MeshException.RetryLater.");
        }

        var recorded = RecordedCall.Record(call, recorder.Settings.MaxPayloadBytes, recorder.Settings.Json);
        recorder.Send(key, recorded, createDeferral(recorded) with { Parent = GetParent() });
    }

    /// <summary>Returns the job with this ID if its attempt runs the current code, or waits for it.</summary>
    /// <remarks>A canceled attempt must neither revive its ID, nor cancel its replacement.</remarks>
    private JobParent? GetParent()
    {
        if (RunningCall.CurrentJob is not { } job || job.Service != key.Service || job.Key != key.Key)
        {
            return null;
        }

        return job.IsCanceled()
            ? throw new OperationCanceledException(
                $"Cannot use the ID '{Id}' in its own job or in a call from that job, because the running attempt was canceled.")
            : job.Parent with { IsCallee = OwnCall?.Job is null };
    }
}
