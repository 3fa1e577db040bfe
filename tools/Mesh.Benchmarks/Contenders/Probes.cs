using Mesh.Benchmarks.ClosedLoop;

namespace Mesh.Benchmarks.Contenders;

/// <summary>The first requests to a cluster, which is ready when all of them are answered.</summary>
internal static class Probes
{
    private const int Keys = 100;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Completes when a hundred keys have been answered one after the other. These keys are not measured, and each process has
    /// its own.
    /// </summary>
    internal static Task AnsweredAsync(IContenderNode node, ContenderPlace place, CancellationToken cancellation) =>
        UntilAsync(() => AreAnsweredAsync(node, place), cancellation);

    /// <summary>Completes when a condition holds.</summary>
    internal static async Task UntilAsync(Func<Task<bool>> condition, CancellationToken cancellation)
    {
        while (!await condition())
        {
            await Task.Delay(Look, cancellation);
        }
    }

    private static async Task<bool> AreAnsweredAsync(IContenderNode node, ContenderPlace place)
    {
        for (var key = 0; key < Keys; key++)
        {
            try
            {
                if (!await node.EchoAsync($"probe-{place.Index}-{key}", Workload.Payload))
                {
                    return false;
                }
            }
            catch (Exception)
            {
                return false; // each contender has its own exceptions: not ready yet
            }
        }

        return true;
    }
}
