using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Records the calls for a job with a chosen ID.</summary>
internal sealed class JobHandle<T>(MessageRecorder recorder, DurableKey key) : IMeshJobHandle<T>
    where T : class
{
    public string Id => key.Key;

    private DateTimeOffset Now => recorder.Settings.Clock.GetUtcNow();

    public void Enqueue(Func<T, ValueTask> call) => Send(call, static _ => null);

    public void EnqueueAfter(TimeSpan delay, Func<T, ValueTask> call) => Send(call, job => Delay.After(job, delay, Now));

    public void EnqueueAt(DateTimeOffset dueTime, Func<T, ValueTask> call) => Send(call, job => Delay.At(job, dueTime, Now));

    public void Cancel() => recorder.Cancel(key, StoredCall.CreateCancellation(CancellationMethods.Job) with { Links = FindLinks() });

    private void Send(Func<T, ValueTask> call, Func<RecordedCall, Delay?> createDelay)
    {
        var job = recorder.Record(call);
        recorder.Send(key, job, job.ToCall() with { Kind = WorkKind.Job, HasChosenId = true, Delay = createDelay(job), Links = FindLinks() });
    }

    /// <summary>Names the job with this ID as the parent, if its attempt runs the current code, or waits for it.</summary>
    /// <remarks>A canceled attempt must neither revive its ID, nor cancel its replacement.</remarks>
    private RowLinks? FindLinks()
    {
        if (RunningCall.CurrentJob is not { } job || job.Service != key.Service || job.Key != key.Key)
        {
            return null;
        }

        var isJobsOwnCall = RunningCall.Own is { Job: not null } call && call.Service == key.Service && call.Key == key.Key;
        return job.IsCanceled()
            ? throw new OperationCanceledException(
                $"Cannot use the ID '{Id}' in its own job or in a call from that job, because the running attempt was canceled.")
            : new() { Parent = job.Parent with { IsCallee = !isJobsOwnCall } };
    }
}
