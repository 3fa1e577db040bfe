namespace Mesh.Storage.Groups;

/// <summary>A call of the <see cref="IJobTables"/> for one key that waits for its statement. Each such call is safe to repeat.</summary>
internal sealed class JobEntry<TRequest, TResult>(
    DurableKey key, TRequest request, int bytes, TaskCreationOptions resumption, CancellationToken cancellationToken)
    : GroupEntry(key, bytes, cancellationToken)
{
    private readonly TaskCompletionSource<TResult> _result = new(resumption);
    private readonly TRequest _request = request;

    public Task<TResult> Result => _result.Task;

    public override bool IsDone => _result.Task.IsCompleted;

    public static async Task RunAsync(IReadOnlyList<GroupEntry> group, Func<IReadOnlyList<TRequest>, Task<IReadOnlyList<TResult>>> run)
    {
        var entries = group.Cast<JobEntry<TRequest, TResult>>().ToList();
        foreach (var (entry, result) in entries.Zip(await run(entries.ConvertAll(entry => entry._request)).ConfigureAwait(false)))
        {
            entry._result.TrySetResult(result);
        }
    }

    public override void Abandon(string why) => Fail(new StoreUnavailableException($"Failed to access the background work of {Key}: {why}."));

    public override void Refuse(string why) => Fail(new StoreRefusedException($"Failed to access the background work of {Key}: {why}."));

    public override void Fail(Exception mistake) => _result.TrySetException(mistake);
}
