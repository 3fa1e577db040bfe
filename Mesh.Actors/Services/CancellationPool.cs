using System.Collections.Concurrent;

namespace Mesh.Services;

/// <summary>
/// Pool of cancellation sources that were never cancelled. Most handlers complete synchronously, and then cost no allocation.
/// </summary>
/// <remarks>Thread-safe. A source belongs to the code that rented it until it is returned; returning it is optional.</remarks>
internal static class CancellationPool
{
    private const int MaxShared = 1_024;

    private static readonly ConcurrentQueue<CancellationTokenSource> Shared = new(); // a bag's Count would lock out all other threads

    [ThreadStatic]
    private static CancellationTokenSource? _local; // the last one returned on this thread

    public static CancellationTokenSource Rent()
    {
        if (_local is { } source)
        {
            _local = null;
            return source;
        }

        return Shared.TryDequeue(out source) ? source : new CancellationTokenSource();
    }

    /// <summary>Takes back a source that nobody will cancel any more.</summary>
    public static void Return(CancellationTokenSource source)
    {
        if (!source.TryReset())
        {
            source.Dispose();
        }
        else if (_local is null)
        {
            _local = source;
        }
        else if (Shared.Count < MaxShared)
        {
            Shared.Enqueue(source);
        }
    }
}
