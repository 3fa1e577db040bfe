using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>Raises the minimum of the thread pool by the threads that abandoned methods may block. Not thread-safe.</summary>
/// <remarks>
/// Above its minimum, the pool adds only about two threads a second. Each retry that blocks another thread would therefore stall the node.
/// </remarks>
internal sealed class LostThreads
{
    private static readonly Lock MinimumLock = new();

    private int _added;

    /// <summary>Adjusts the minimum to the number of abandoned methods that still run.</summary>
    public void Replace(int abandoned)
    {
        if ((abandoned == 0 && _added == 0) || WorkPool.IsSimulated)
        {
            return;
        }

        // Methods that await block no thread, so the busy threads are a second upper bound.
        ThreadPool.GetMaxThreads(out var maximum, out _);
        ThreadPool.GetAvailableThreads(out var available, out _);
        var lost = Math.Min(abandoned, maximum - available);
        lock (MinimumLock)
        {
            ThreadPool.GetMinThreads(out var workers, out var completions);
            if (lost != _added && ThreadPool.SetMinThreads(Math.Max(workers + lost - _added, 1), completions))
            {
                _added = lost;
            }
        }
    }
}
