using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>Provides the snapshot that a page begins with.</summary>
internal static class FirstSnapshot
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>Returns a fresh snapshot, or the latest one if none arrives in time; null if there is none at all.</summary>
    /// <remarks>
    /// Nodes are not queried while nobody watches, so the latest snapshot may be old, and this method watches for a moment.
    /// </remarks>
    internal static async Task<ClusterSnapshot?> OfAsync(IClusterSnapshotSource source, TimeProvider clock, CancellationToken cancellation)
    {
        if (IsFresh(source.Latest))
        {
            return source.Latest;
        }

        using var timeout = new CancellationTokenSource(WaitTimeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
        try
        {
            await foreach (var snapshot in source.WatchAsync(either.Token))
            {
                if (IsFresh(snapshot))
                {
                    return snapshot;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // the latest one has to do
        }

        return source.Latest;

        bool IsFresh(ClusterSnapshot? snapshot) => snapshot is not null && clock.GetUtcNow() - snapshot.At < MaxAge;
    }
}
