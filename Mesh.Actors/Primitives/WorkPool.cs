namespace Mesh.Primitives;

/// <summary>Moves work that must not block the current thread to the thread pool. Thread-safe.</summary>
/// <remarks>
/// A simulation of whole nodes on one thread takes over the work that this thread queues. So it alone decides
/// what runs when, and a run can be repeated.
/// </remarks>
internal static class WorkPool
{
    private static readonly ExecutionContext EmptyContext = CaptureEmptyContext(tracker: null);

    [ThreadStatic]
    private static Action<IThreadPoolWorkItem>? _simulation;

    /// <summary>The execution context of a new thread: without any <see cref="AsyncLocal{T}"/> value, except for a test's tracker.</summary>
    public static ExecutionContext NoContext => WorkTracker.Current?.EmptyContext ?? EmptyContext;

    /// <summary>Whether a simulation decides when the work of this thread runs, so that it must start no threads.</summary>
    public static bool IsSimulated => _simulation is not null;

    /// <summary>Queues an item to run on another thread.</summary>
    public static void Queue(IThreadPoolWorkItem item, bool preferLocal)
    {
        if (_simulation is { } take)
        {
            take(item);
        }
        else if (WorkTracker.Current is { } tracker)
        {
            tracker.Queue(item);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(item, preferLocal);
        }
    }

    /// <summary>
    /// Runs an item on this thread, which belongs to the pool and has nothing else to do. As with a queued item, the item does
    /// not see this thread's <see cref="AsyncLocal{T}"/> values.
    /// </summary>
    public static void Run(IThreadPoolWorkItem item)
    {
        if (_simulation is { } take)
        {
            take(item);
        }
        else
        {
            Run(static item => ((IThreadPoolWorkItem)item!).Execute(), item);
        }
    }

    /// <summary>
    /// Runs work on this thread now. It does not see this thread's <see cref="AsyncLocal{T}"/> values, and changes none of them.
    /// </summary>
    public static void Run(ContextCallback work, object state) => ExecutionContext.Run(NoContext, work, state);

    /// <inheritdoc cref="Queue(IThreadPoolWorkItem, bool)"/>
    public static void Queue<TState>(Action<TState> work, TState state, bool preferLocal)
    {
        if (IsSimulated || WorkTracker.Current is not null)
        {
            Queue(new Item<TState>(work, state), preferLocal);
        }
        else
        {
            ThreadPool.UnsafeQueueUserWorkItem(work, state, preferLocal);
        }
    }

    /// <summary>Cancels a source. Its callbacks run on another thread, and their exceptions are ignored.</summary>
    public static void Cancel(CancellationTokenSource source)
    {
        if (_simulation is { } take)
        {
            take(new Item<CancellationTokenSource>(static cancelled => cancelled.Cancel(), source));
        }
        else
        {
            _ = source.CancelAsync();
        }
    }

    /// <summary>Sends the work that this thread queues to a simulation; null sends it to the thread pool again.</summary>
    public static void Redirect(Action<IThreadPoolWorkItem>? take) => _simulation = take;

    /// <summary>Returns an execution context that has no value other than a tracker.</summary>
    public static ExecutionContext CaptureEmptyContext(WorkTracker? tracker)
    {
        ExecutionContext? captured = null;
        var thread = new Thread(() =>
        {
            using var scope = tracker?.Enter();
            captured = ExecutionContext.Capture();
        });
        thread.UnsafeStart(); // inherits no execution context
        thread.Join();
        return captured!;
    }

    private sealed class Item<TState>(Action<TState> work, TState state) : IThreadPoolWorkItem
    {
        public void Execute() => work(state);
    }
}
