namespace Mesh.Primitives;

/// <summary>
/// Whether a node has requests in progress. Timers that serve them run at their fast pace only then, so that an idle node costs little.
/// Thread-safe.
/// </summary>
internal sealed class BusyState
{
    private volatile bool _isBusy;

    /// <summary>Raised when the node becomes busy, on the thread of the request.</summary>
    public event Action? Began;

    public bool IsBusy => _isBusy;

    /// <summary>Called for each request, once it can be found by <see cref="TryEnd"/>.</summary>
    public void Begin()
    {
        if (!_isBusy)
        {
            _isBusy = true;
            Began?.Invoke();
        }
    }

    /// <summary>Called when a timer has found no request.</summary>
    /// <param name="hasRequests">Checks again, for requests that have just arrived.</param>
    public void TryEnd(Func<bool> hasRequests)
    {
        _isBusy = false;
        Interlocked.MemoryBarrier(); // either the request sees that the node is idle, or it is seen here
        if (hasRequests())
        {
            Begin();
        }
    }
}
