namespace Mesh.Storage.Groups;

/// <summary>Runs idempotent operations, a few at a time, and retries each until its token is cancelled. Thread-safe.</summary>
/// <param name="places">How many operations run at a time.</param>
/// <param name="options">The clock, and how many operations may wait.</param>
internal sealed class ReadQueue(int places, StoreOptions options)
{
    private readonly FifoSemaphore _places = new(places, options.Resumption);
    private int _pending;
    private long _progressAt; // when an operation last succeeded, or the queue was last idle

    /// <summary>Whether operations are waiting or running.</summary>
    public bool IsBusy => Volatile.Read(ref _pending) > 0;

    /// <inheritdoc cref="RunAsync{T}(Func{Task{T}}, bool, CancellationToken)"/>
    public Task<T> RunAsync<T>(Func<Task<T>> attempt, CancellationToken cancellationToken) => RunAsync(attempt, isUrgent: false, cancellationToken);

    /// <summary>Runs an operation. An urgent operation goes to the front of the queue, even if the queue is full.</summary>
    /// <exception cref="StoreUnavailableException">The store could not be reached in time, or too many operations wait.</exception>
    /// <exception cref="StoreRefusedException">The database does not accept the operation.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> attempt, bool isUrgent, CancellationToken cancellationToken)
    {
        try
        {
            var pending = Interlocked.Increment(ref _pending);
            if (pending == 1)
            {
                RecordProgress();
            }

            return pending <= options.MaxWaiting || isUrgent
                ? await Retry.UntilAsync(() => TakeTurnAsync(attempt, isUrgent, cancellationToken), options, cancellationToken).ConfigureAwait(false)
                : throw new StoreUnavailableException($"{options.MaxWaiting} reads are already waiting, and {ExplainWait()}.");
        }
        finally
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    private async Task<T> TakeTurnAsync<T>(Func<Task<T>> attempt, bool isUrgent, CancellationToken cancellationToken)
    {
        if (!await _places.TakeAsync(isUrgent, cancellationToken).ConfigureAwait(false))
        {
            throw new DatabaseException(DatabaseFault.Delayed, $"A read timed out in its queue: {ExplainWait()}.");
        }

        try
        {
            var result = await attempt().ConfigureAwait(false);
            RecordProgress();
            return result;
        }
        finally
        {
            _places.Release();
        }
    }

    private void RecordProgress() => Volatile.Write(ref _progressAt, options.Clock.GetTimestamp());

    private string ExplainWait() => StoreOverload.Explain(options.Clock.GetElapsedTime(Volatile.Read(ref _progressAt)));
}
