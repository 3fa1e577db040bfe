namespace Mesh.Services;

/// <summary>
/// Keeps a few full keys from taking all places of their service: the places that keys hold beyond their share do not count against a key
/// that is within its share. Thread-safe.
/// </summary>
/// <remarks>The other keys get extra places, because taking places from the full keys would fail a burst that fits the limits.</remarks>
internal sealed class QueueShares
{
    /// <summary>The share of a key, in requests that wait or read.</summary>
    public const int PlacesPerKey = 64;

    private int _beyondShares;

    /// <summary>Returns how many places a key within its share can use in addition to the limit.</summary>
    public int GetExtraPlaces(int queueLimit) => Math.Min(Volatile.Read(ref _beyondShares), queueLimit);

    /// <summary>Called with the number of a key's places, after the key has taken a place.</summary>
    public void OnTaken(int places)
    {
        if (places > PlacesPerKey)
        {
            Interlocked.Increment(ref _beyondShares);
        }
    }

    /// <summary>Called with the number of a key's places, after the key has released a place.</summary>
    public void OnReleased(int places)
    {
        if (places >= PlacesPerKey)
        {
            Interlocked.Decrement(ref _beyondShares);
        }
    }
}
