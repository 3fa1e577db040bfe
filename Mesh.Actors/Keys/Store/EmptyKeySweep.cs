using Mesh.Membership;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>Deletes the empty rows that keys did not delete when they left memory, for example because their node crashed.</summary>
/// <remarks>
/// An empty row holds the claim of a key that may be in use, and only the key's owner knows that. So each node deletes only rows of its own
/// keys. No index has the empty rows, so a pass reads all rows of the node's services, and a larger table is read less often.
/// </remarks>
/// <param name="hosts">The node's services that store their keys.</param>
/// <param name="connection">The node's store.</param>
/// <param name="clock">Times the pauses.</param>
/// <param name="getView">Returns the members of the cluster.</param>
internal sealed class EmptyKeySweep(IReadOnlyList<KeyedHost> hosts, StoreConnection connection, TimeProvider clock, Func<MeshView> getView)
{
    private static readonly TimeSpan StartDelay = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    /// <summary>Runs passes until the node stops.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        var pause = StartDelay;
        while (hosts.Count > 0 && await TryWaitAsync(pause, stopping).ConfigureAwait(false))
        {
            var services = new List<(int Pages, int Nodes)>();
            foreach (var host in hosts)
            {
                var pages = await SweepAsync(host, stopping).ConfigureAwait(false);
                services.Add((pages, CountNodes(host)));
            }

            pause = EmptyKeyPace.GetPassPause(services);
        }
    }

    /// <summary>Reads all rows of one service, and returns the number of pages.</summary>
    private async Task<int> SweepAsync(KeyedHost host, CancellationToken stopping)
    {
        var (pages, pause) = (0, TimeSpan.Zero);
        var from = "";
        while (from is not null && await TryWaitAsync(pause, stopping).ConfigureAwait(false))
        {
            try
            {
                from = await connection.Store.RemoveEmptyKeysAsync(host.Definition.Name, from, IsUnused).ConfigureAwait(false);
                pages++;
                pause = EmptyKeyPace.GetPagePause(CountNodes(host));
            }
            catch (Exception exception) when (exception is DatabaseException or InvalidOperationException)
            {
                pause = RetryPause; // the store has failed or is closed; its job monitor reports a cleanup that keeps failing
            }
        }

        return pages;

        // Another cluster that uses the store may have any key in memory.
        bool IsUnused(string key) => !connection.Sharing.Status.MustCompare && host.IsOnlyServerOf(key) && !host.Activations.ContainsKey(key);
    }

    private int CountNodes(KeyedHost host) => getView().Services.TryGetValue(host.Definition.Name, out var offered) ? offered.Members.Length : 1;

    private async Task<bool> TryWaitAsync(TimeSpan pause, CancellationToken stopping)
    {
        await Task.Delay(pause, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !stopping.IsCancellationRequested;
    }
}
