namespace Mesh.Workflows;

/// <summary>Tries <see cref="TaskInternals"/> on tasks whose state is known, once for each process.</summary>
internal static class TaskProbe
{
    /// <summary>Whether the runtime has all private fields and types that Mesh reads, with their expected meaning.</summary>
    public static bool IsSupported { get; } =
        TaskInternals.CanReadTracedContinuations && ReadsMethods() && ReadsCombinators() && ReadsOutcomes();

    private static bool ReadsMethods()
    {
        var (outer, scheduler) = (SynchronizationContext.Current, new ProbeScheduler());
        using var gate = new SemaphoreSlim(0);
        SynchronizationContext.SetSynchronizationContext(scheduler);
        try
        {
            var entry = gate.WaitAsync();
            var method = AwaitAsync(entry);
            return TaskInternals.GetWaiters(entry).SequenceEqual([method])
                && TaskInternals.FindStateMachine(method) is not null
                && TaskInternals.FindTaskOfAwaiter(entry.GetAwaiter()) == entry
                && TaskInternals.HasWaiterOn(gate, scheduler);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }

        static async Task AwaitAsync(Task task) => await task.ConfigureAwait(true);
    }

    private static bool ReadsCombinators()
    {
        using var cancellation = new CancellationTokenSource();
        var (task, other) = (new TaskCompletionSource<Task>().Task, new TaskCompletionSource().Task);
        Task[] combinators =
        [
            Task.WhenAll(task, other),
            Task.WhenAny(task, other),
            Task.WhenAny(task, other, other),
            task.Unwrap(),
            task.WaitAsync(cancellation.Token),
        ];
        return combinators.All(TaskInternals.IsCombinator) && TaskInternals.GetWaiters(task).ToHashSet().SetEquals(combinators);
    }

    private static bool ReadsOutcomes()
    {
        var failed = Task.FromException(new InvalidOperationException());
        var wasUnobserved = TaskInternals.HasUnobservedException(failed);
        _ = failed.Exception;
        return wasUnobserved && !TaskInternals.HasUnobservedException(failed) && TaskInternals.FindResult(Task.FromResult(1)) is 1;
    }

    /// <summary>A context that an await captures. An await ignores an instance of the base class.</summary>
    private sealed class ProbeScheduler : SynchronizationContext;
}
