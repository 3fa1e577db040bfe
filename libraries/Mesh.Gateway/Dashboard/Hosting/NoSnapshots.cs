using System.Runtime.CompilerServices;
using Mesh.Administration;

namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>A source without snapshots, for a gateway without a node.</summary>
internal sealed class NoSnapshots : IClusterSnapshotSource
{
    /// <inheritdoc/>
    public ClusterSnapshot? Latest => null;

    /// <inheritdoc/>
    public async IAsyncEnumerable<ClusterSnapshot> WatchAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        await Task.Delay(Timeout.Infinite, cancellation);
        yield break;
    }
}
