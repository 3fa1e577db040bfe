namespace Mesh.TestKit.Time;

/// <summary>Advances the cluster's time as fast as the nodes complete the work that falls due. Thread-safe.</summary>
internal sealed class ClusterRun(ClusterTime time, Func<TimeSpan, bool> waitForWork) : IDisposable
{
    /// <summary>What falls due within a step happens at once: below the shortest interval that nodes measure each other by.</summary>
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>
    /// How long a step waits, in real time, for what still runs: some of it blocks its thread until time goes on. Longer than the step, so
    /// that time never passes faster than a busy machine works.
    /// </summary>
    private static readonly TimeSpan StepTimeout = 2 * Step;

    /// <summary>How long the last step of a change waits. A cluster under constant load never stops working.</summary>
    private static readonly TimeSpan LastStepTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Lets time pass until nothing is missing.</summary>
    /// <param name="missing">Returns what is missing; null when nothing is.</param>
    /// <param name="most">
    /// How much of the cluster's time is enough, and passes at once. After that it passes as fast as real time: something takes long that
    /// is not counted, for example a service that closes its files.
    /// </param>
    /// <param name="timeout">How much real time may pass.</param>
    /// <returns>What is still missing; null when nothing is.</returns>
    public async Task<string?> RunUntilAsync(Func<string?> missing, TimeSpan most, TimeSpan timeout)
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        var began = TimeProvider.System.GetTimestamp();
        try
        {
            var left = await RunAsync(most).ConfigureAwait(false);
            while (left is not null && !IsOver())
            {
                await Task.Delay(Step).ConfigureAwait(false);
                left = await RunAsync(Step).ConfigureAwait(false);
            }

            return left;
        }
        finally
        {
            _turn.Release();
        }

        // A thread of its own: the caller's may be what the nodes need.
        Task<string?> RunAsync(TimeSpan most) => Task.Factory.StartNew(
            () => RunUntil(missing, time.Elapsed + most, IsOver),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

        bool IsOver() => TimeProvider.System.GetElapsedTime(began) >= timeout;
    }

    public void Dispose() => _turn.Dispose();

    private string? RunUntil(Func<string?> missing, TimeSpan end, Func<bool> isOver)
    {
        while (true)
        {
            var isQuiet = waitForWork(StepTimeout);
            var left = missing();
            if (left is null && !isQuiet)
            {
                // A change can look complete while an actor, such as the owner of a service's keys, has not heard of it yet.
                waitForWork(LastStepTimeout);
                left = missing();
            }

            if (left is null)
            {
                return null;
            }

            if (time.Elapsed >= end || isOver())
            {
                return left;
            }

            time.Advance(Step);
        }
    }
}
