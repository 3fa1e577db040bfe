namespace Mesh.Services;

/// <summary>Decides which idle stored keys of a node leave memory when the heap is more than half full. Pure.</summary>
/// <remarks>
/// The heap's size includes garbage and the application's own data, so evictions may never lower it. Recently used keys therefore leave
/// only if their states are large enough to matter.
/// </remarks>
internal static class EvictionRule
{
    /// <summary>Above three quarters, a key that is unused for this long leaves, because its other objects are not measured.</summary>
    public static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(10);

    public static bool Applies(long heapBytes, long availableBytes) => heapBytes > availableBytes / 2;

    /// <summary>Returns the latest time of last use at which a key leaves; null if all keys stay.</summary>
    public static TimeSpan? FindCutoff(IReadOnlyList<IdleKey> keys, TimeSpan now, long heapBytes, long availableBytes)
    {
        if (!Applies(heapBytes, availableBytes))
        {
            return null;
        }

        var isNearlyFull = heapBytes > availableBytes / 4 * 3;

        // As objects, a state takes two or more times its stored size.
        var bytesLeft = availableBytes / (isNearlyFull ? 32 : 8);
        var cutoff = isNearlyFull ? now - MaxIdleTime : TimeSpan.MinValue;
        var recentKeys = keys.Where(key => key.LastUsed > cutoff).ToArray();
        if (recentKeys.Sum(key => (long)key.StoredBytes) > bytesLeft)
        {
            foreach (var key in recentKeys.OrderByDescending(key => key.LastUsed))
            {
                bytesLeft -= key.StoredBytes;
                if (bytesLeft < 0)
                {
                    return key.LastUsed;
                }
            }
        }

        return recentKeys.Length < keys.Count ? cutoff : null;
    }
}

/// <summary>A stored key that would lose nothing by leaving memory.</summary>
internal readonly record struct IdleKey(TimeSpan LastUsed, int StoredBytes);
