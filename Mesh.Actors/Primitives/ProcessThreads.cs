namespace Mesh.Primitives;

/// <summary>The thread pool, as the queue of a service sees it.</summary>
internal interface IPoolThreads
{
    /// <summary>How many threads may compute for one service at a time. More threads would only make each call slower.</summary>
    int MaxComputing { get; }

    /// <summary>The number of threads that run a work item, including threads that are blocked.</summary>
    int Busy { get; }

    /// <summary>Adds an item to the end of the pool's queue.</summary>
    void Queue(IThreadPoolWorkItem work);

    /// <summary>Returns a function that says whether the current thread runs or waits for a processor. Any thread may call the function.</summary>
    Func<bool> WatchCurrentThread();
}

/// <summary>The thread pool of this process. Only Linux reports the state of a thread, so elsewhere no thread counts as computing.</summary>
internal sealed class ProcessThreads : IPoolThreads
{
    private static readonly Func<bool> Never = static () => false;

    [ThreadStatic]
    private static Func<bool>? _isComputing;

    public static ProcessThreads Instance { get; } = new();

    /// <summary>The second thread for each processor covers the time until the next call starts.</summary>
    public int MaxComputing { get; } = 2 * Environment.ProcessorCount;

    public int Busy
    {
        get
        {
            ThreadPool.GetMaxThreads(out var max, out _);
            ThreadPool.GetAvailableThreads(out var available, out _);
            return max - available;
        }
    }

    public void Queue(IThreadPoolWorkItem work) => WorkPool.Queue(work, preferLocal: false);

    public Func<bool> WatchCurrentThread() => _isComputing ??= OperatingSystem.IsLinux() ? FindState() : Never;

    /// <summary>Counts the pool's threads that run or wait for a processor. Returns null if the operating system does not tell.</summary>
    public static int? CountComputing()
    {
        try
        {
            return OperatingSystem.IsLinux()
                ? Directory.EnumerateDirectories("/proc/self/task").Count(thread => IsRunnable($"{thread}/stat", "(.NET TP Worker"u8))
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static Func<bool> FindState()
    {
        try
        {
            var stat = Directory.ResolveLinkTarget("/proc/thread-self", returnFinalTarget: false) is { } thread ? $"{thread.FullName}/stat" : null;
            return stat is null ? Never : () => IsRunnable(stat);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Never;
        }
    }

    /// <summary>The file begins with <c>ID (name) STATE</c>. The name has at most 15 bytes, and only numbers follow the state.</summary>
    /// <remarks>Each call opens the file. An open file for each thread would outlive that thread, and a starved pool has hundreds of threads.</remarks>
    private static bool IsRunnable(string path, ReadOnlySpan<byte> name = default)
    {
        Span<byte> start = stackalloc byte[64];
        try
        {
            using var stat = File.OpenHandle(path);
            start = start[..RandomAccess.Read(stat, start, fileOffset: 0)];
        }
        catch (Exception exception) when (exception is IOException or NotSupportedException or UnauthorizedAccessException)
        {
            return false;
        }

        return start[(start.LastIndexOf((byte)')') + 1)..].StartsWith(" R"u8) && start.IndexOf(name) >= 0;
    }
}
