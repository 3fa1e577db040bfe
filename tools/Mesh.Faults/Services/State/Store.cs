namespace Mesh.Faults.Services;

/// <summary>
/// The store of ledgers and transfers. A run closes it to keep their work in progress until it has seen what it waits for.
/// </summary>
/// <param name="shut">The file that exists while the store is closed; null for a store that is always open.</param>
/// <param name="node">The node that writes to the store.</param>
internal sealed class Store(string? shut, string node)
{
    /// <summary>The environment variable with the path of that file.</summary>
    internal const string Variable = "MESH_FAULTS_STORE_SHUT";

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(10);

    /// <summary>The file that exists once something on a node has waited for the store.</summary>
    internal static string WaitMarkerOf(string shut, string node) => $"{shut}-{node}";

    /// <summary>Waits until the store is open.</summary>
    internal async Task WaitUntilOpenAsync(CancellationToken cancellation)
    {
        if (File.Exists(shut))
        {
            using (File.Open(WaitMarkerOf(shut, node), FileMode.OpenOrCreate, FileAccess.Read, FileShare.ReadWrite))
            {
                // only the file's existence matters
            }
        }

        while (File.Exists(shut))
        {
            await Task.Delay(Look, cancellation).ConfigureAwait(false);
        }
    }
}
