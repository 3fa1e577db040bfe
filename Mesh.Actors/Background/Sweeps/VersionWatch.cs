using Mesh.Keys;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Background;

/// <summary>Runs the periodic checks for stored data that does not fit the running code.</summary>
/// <param name="connection">The node's store.</param>
/// <param name="abandonedData">Searches the store.</param>
/// <param name="node">The node's log, alarms and clock.</param>
/// <param name="reviewWarnings">Reviews the warnings about calls, state and stored values.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class VersionWatch(
    StoreConnection connection, AbandonedData abandonedData, NodeContext node, Action reviewWarnings, Func<MeshView> getView) : IDisposable
{
    private static readonly TimeSpan ReviewInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan StoreCheckInterval = TimeSpan.FromMinutes(10);

    private readonly CancellationTokenSource _stop = new();

    /// <summary>Starts the checks. The store must be open, if the node has one.</summary>
    public void Start()
    {
        if (connection.IsOpen)
        {
            WorkPool.Queue(
                static start => _ = start.Watch.RunAsync(start.HasArchive), (Watch: this, connection.Store.HasArchive), preferLocal: false);
        }
    }

    public void Dispose() => _stop.Cancel(); // the source has no timer, so there is nothing to free

    private async Task RunAsync(bool hasArchive)
    {
        var nextStoreCheck = node.RequestClock.Monotonic();
        while (true)
        {
            await Task.Delay(ReviewInterval, node.RequestClock, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_stop.IsCancellationRequested)
            {
                return;
            }

            reviewWarnings();
            if (hasArchive && getView().Self is not null && node.RequestClock.Monotonic() >= nextStoreCheck)
            {
                nextStoreCheck = node.RequestClock.Monotonic() + StoreCheckInterval;
                await CheckStoreAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task CheckStoreAsync()
    {
        try
        {
            await abandonedData.CheckAsync().ConfigureAwait(false);
        }
        catch (Exception exception) when (!_stop.IsCancellationRequested)
        {
            node.Log.StoreCheckFailed(exception.Message);
        }
        catch (Exception)
        {
            // The node is stopping, and has closed its store.
        }
    }
}
