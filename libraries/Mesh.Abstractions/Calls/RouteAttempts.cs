namespace Mesh.Contracts;

/// <summary>What the sender's node has seen of the requests that a route has sent for one call. Thread-safe.</summary>
internal sealed class RouteAttempts
{
    private int _losses;

    /// <summary>The number of connections that were lost while the call may have run.</summary>
    public int Losses => Volatile.Read(ref _losses);

    /// <summary>Whether the last request has lost time in a long wait at its owner, on the sender's node, on an earlier attempt, or at a suspect node.</summary>
    public bool WasDelayed { get; private set; }

    public void OnRequestEnded(int losses, bool wasDelayed)
    {
        Interlocked.Add(ref _losses, losses);
        WasDelayed = wasDelayed;
    }
}
