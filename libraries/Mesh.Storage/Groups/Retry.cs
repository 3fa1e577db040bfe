namespace Mesh.Storage.Groups;

/// <summary>Retries idempotent operations.</summary>
internal static class Retry
{
    /// <summary>Runs an attempt until it succeeds.</summary>
    /// <exception cref="StoreRefusedException">The database does not accept it.</exception>
    /// <exception cref="StoreUnavailableException">It was given up before it succeeded.</exception>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> attempt, StoreOptions options, CancellationToken giveUp)
    {
        DatabaseException? reason = null;
        for (var pause = new Pause(); ;)
        {
            try
            {
                return await attempt().ConfigureAwait(false);
            }
            catch (DatabaseException failure) when (failure.Fault == DatabaseFault.Refused)
            {
                throw new StoreRefusedException(failure.Message, failure);
            }
            catch (DatabaseException failure)
            {
                reason = giveUp.IsCancellationRequested ? reason ?? failure : failure; // a cancelled attempt reports only its cancellation
                await PauseAsync(pause.Next(), options, giveUp).ConfigureAwait(false);
                if (giveUp.IsCancellationRequested)
                {
                    throw new StoreUnavailableException(reason.Message, reason);
                }
            }
        }
    }

    /// <inheritdoc cref="UntilAsync{T}"/>
    public static Task UntilAsync(Func<Task> attempt, StoreOptions options, CancellationToken giveUp) => UntilAsync(
        async () =>
        {
            await attempt().ConfigureAwait(false);
            return true;
        },
        options,
        giveUp);

    /// <summary>Completes after the pause, or on cancellation.</summary>
    private static async Task PauseAsync(TimeSpan pause, StoreOptions options, CancellationToken giveUp)
    {
        var end = new TaskCompletionSource(options.Resumption);
        using var timer = options.Clock.CreateTimer(End, end, pause, Timeout.InfiniteTimeSpan);
        using (giveUp.UnsafeRegister(End, end))
        {
            await end.Task.ConfigureAwait(false);
        }

        static void End(object? end) => ((TaskCompletionSource)end!).TrySetResult();
    }
}
