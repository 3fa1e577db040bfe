namespace Mesh.Transport;

/// <summary>
/// Limits the connections that have a thread of their own. In a larger cluster most connections carry little, and only the busy ones get
/// one. Thread-safe.
/// </summary>
/// <param name="limit">The most threads.</param>
/// <param name="mayPoll">Whether they may poll before they block: see <see cref="BusyPoll"/>.</param>
internal sealed class ReaderThreads(int limit, bool mayPoll = false)
{
    /// <summary>Bounds the processors that polling can take, whatever the size of the cluster.</summary>
    private const int MaxPolling = 2;

    private int _taken;
    private int _polling;

    /// <summary>Whether a connection that carries little should give up its thread.</summary>
    public bool IsScarce => Volatile.Read(ref _taken) >= limit;

    public bool TryTake() => TryCount(ref _taken, limit);

    public void Release() => Interlocked.Decrement(ref _taken);

    public bool TryBeginPolling() => mayPoll && TryCount(ref _polling, MaxPolling);

    public void EndPolling() => Interlocked.Decrement(ref _polling);

    private static bool TryCount(ref int count, int most)
    {
        if (Interlocked.Increment(ref count) <= most)
        {
            return true;
        }

        Interlocked.Decrement(ref count);
        return false;
    }
}
