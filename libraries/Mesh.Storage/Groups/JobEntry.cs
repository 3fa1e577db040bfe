namespace Mesh.Storage.Groups;

/// <summary>A <see cref="JobMove"/> or a <see cref="JobEnd"/> that waits for its transaction. Both are safe to repeat.</summary>
internal sealed class JobEntry<T>(DurableKey key, T change, int bytes, TaskCreationOptions resumption, CancellationToken cancellationToken)
    : GroupEntry(key, bytes, cancellationToken)
{
    private readonly TaskCompletionSource<bool> _result = new(resumption);
    private readonly T _change = change;

    public Task<bool> Result => _result.Task;

    public override bool IsDone => _result.Task.IsCompleted;

    public static async Task RunAsync(IReadOnlyList<GroupEntry> group, Func<IReadOnlyList<T>, Task<IReadOnlyList<bool>>> apply)
    {
        var entries = group.Cast<JobEntry<T>>().ToList();
        foreach (var (entry, isApplied) in entries.Zip(await apply(entries.ConvertAll(entry => entry._change)).ConfigureAwait(false)))
        {
            entry._result.TrySetResult(isApplied);
        }
    }

    public override void Abandon(string why) => Fail(new StoreUnavailableException($"Failed to store the job {Key}: {why}."));

    public override void Refuse(string why) => Fail(new StoreRefusedException($"Failed to store the job {Key}: {why}."));

    public override void Fail(Exception mistake) => _result.TrySetException(mistake);
}
