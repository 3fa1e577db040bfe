using Npgsql;

namespace Mesh.Storage.Postgres;

/// <summary>Cancels operations of Npgsql without blocking a thread of the pool.</summary>
/// <remarks>
/// To cancel a statement, Npgsql opens a second connection synchronously, which takes seconds while the server is silent. It does so on the
/// thread that cancels the token, and on a pool thread after a <c>CommandTimeout</c>. So a statement gets neither of them.
/// </remarks>
internal static class Cancellations
{
    /// <summary>Runs a cancellation on a thread of its own.</summary>
    /// <remarks>Await the result before the connection is used again, because Npgsql would block until the cancellation has ended.</remarks>
    public static Task RunAsync(Action cancel) =>
        Task.Factory.StartNew(cancel, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Awaits an operation, and cancels it when a token is canceled.</summary>
    public static Task<T> CancelWithAsync<T>(this Task<T> running, Action cancel, CancellationToken cancellationToken) =>
        running.CancelAfterAsync(Timeout.InfiniteTimeSpan, cancel, cancellationToken);

    /// <summary>Awaits an operation, and cancels it after a time, or when a token is canceled.</summary>
    /// <exception cref="NpgsqlException">The time has passed. The cause is a <see cref="TimeoutException"/>.</exception>
    public static async Task<T> CancelAfterAsync<T>(
        this Task<T> running, TimeSpan limit, Action cancel, CancellationToken cancellationToken = default)
    {
        await WaitOrCancelAsync(running, limit, cancel, cancellationToken).ConfigureAwait(false);
        return await running.ConfigureAwait(false);
    }

    /// <summary>Runs an operation that only a token can cancel, and cancels it after a time, or when another token is canceled.</summary>
    /// <inheritdoc cref="CancelAfterAsync" path="/exception"/>
    public static async Task RunWithinAsync(
        TimeSpan limit, Func<CancellationToken, Task> operation, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        using var source = new CancellationTokenSource();
        var running = operation(source.Token);
        await WaitOrCancelAsync(running, limit, source.Cancel, cancellationToken).ConfigureAwait(false);
        await running.ConfigureAwait(false);
    }

    private static async Task WaitOrCancelAsync(Task running, TimeSpan limit, Action cancel, CancellationToken cancellationToken)
    {
        await running.WaitAsync(limit, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (running.IsCompleted)
        {
            return;
        }

        var hasTimedOut = !cancellationToken.IsCancellationRequested;
        await RunAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // it fails if the connection has just been closed
        try
        {
            await running.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (hasTimedOut)
        {
            var reason = $"no answer in {limit.TotalSeconds} s";
            throw new NpgsqlException(reason, new TimeoutException(reason));
        }
    }
}
