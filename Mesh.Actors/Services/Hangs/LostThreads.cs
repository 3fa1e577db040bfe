using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>Raises the minimum of the thread pool by the threads that abandoned methods may block. Not thread-safe.</summary>
/// <remarks>
/// Above its minimum, the pool adds only about two threads a second. Each retry that blocks another thread would therefore stall the node.
/// </remarks>
internal sealed class LostThreads
{
    private int _added;

    /// <summary>Adjusts the minimum to the number of abandoned methods that still run.</summary>
    public void Replace(int abandoned)
    {
        if ((abandoned == 0 && _added == 0) || WorkPool.IsSimulated)
        {
            return;
        }

        // Methods that await block no thread, so the busy threads are a second upper bound.
        var lost = Math.Min(abandoned, ProcessThreads.Instance.Busy);
        PoolMinimum.Process.AddLost(lost - _added);
        _added = lost;
    }
}
