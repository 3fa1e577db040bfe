namespace Mesh.Benchmarks.Rings;

/// <summary>
/// Jump consistent hash: Lamping and Veach, "A Fast, Minimal Memory, Consistent Hash Algorithm", 2014. It needs no memory, but
/// only the last node can leave. So it serves as a bound here, not as a peer.
/// </summary>
internal static class JumpHash
{
    /// <summary>Returns the bucket of a position, 0 to <paramref name="buckets"/> − 1.</summary>
    public static int BucketOf(ulong position, int buckets)
    {
        var bucket = -1L;
        var next = 0L;
        while (next < buckets)
        {
            bucket = next;
            position = (position * 2862933555777941757UL) + 1;
            next = (long)((bucket + 1) * ((double)(1L << 31) / ((position >> 33) + 1)));
        }

        return (int)bucket;
    }
}
