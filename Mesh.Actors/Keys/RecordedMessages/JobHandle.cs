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

    public void Cancel() => recorder.Cancel(key, Successors.Link(key, StoredCall.CreateCancellation(CancellationMethods.Job)));

    private void Send(Func<T, ValueTask> call, Func<RecordedCall, Delay?> createDelay)
    {
        var job = recorder.Record(call);
        recorder.Send(key, job, Successors.Link(key, job.ToCall() with { Kind = WorkKind.Job, HasChosenId = true, Delay = createDelay(job) }));
    }
}
